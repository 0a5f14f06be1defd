extension Table {
    package static let workerLeases = Table(0x01)
}

/// The tables that belong to no capability.
package enum CoreTables {
    private static let droppedJobs = TableDeclaration.PersonalData.erased("jobs that hold more than ids are dropped")

    package static let all: [any DeclaredTables] = [
        TableDeclaration(
            .workerLeases,
            "worker-leases",
            key: "worker",
            value: .bytes("an id generator's lease"),
            personalData: .none
        ),
        TableDeclaration(
            .maintenanceLease,
            "maintenance-lease",
            key: "",
            value: .record(MaintenanceLeaseRecord.self),
            personalData: .none
        ),
        TableDeclaration(
            .jobs,
            "jobs",
            key: "due │ kind │ subject │ revision",
            value: .record(JobRecord.self),
            personalData: droppedJobs
        ),
        TableDeclaration(
            .deadJobs,
            "dead-jobs",
            key: "kind │ subject │ revision",
            value: .record(JobRecord.self),
            personalData: droppedJobs
        ),
        TableDeclaration(
            .jobLines,
            "job-queues",
            key: "queue",
            value: .record(SerialJobQueue.self),
            personalData: .none,
            where: .length(8...8)
        ),
        TableDeclaration(
            .jobLines,
            "queued-jobs",
            key: "queue │ number",
            value: .record(QueuedJob.self),
            personalData: .none,
            where: .length(16...16)
        ),
        TableDeclaration(
            .settings,
            "operator-settings",
            key: "name",
            value: .bytes("a record of the setting's own type"),
            personalData: .none
        ),
        TableDeclaration(
            .erasures,
            "erasures",
            key: "user, and 1 if the erasure is partial",
            value: .record(Erasure.self),
            personalData: .erased("only ids and times remain after the first pass")
        ),
        TableDeclaration(
            .requests,
            "requests",
            key: "caller │ route │ idempotency key",
            value: .record(RequestRecord.self),
            personalData: .deleted
        ),
        TableDeclaration(
            .outbox,
            "outbox",
            key: "user │ id",
            value: .bytes("a domain event of feature level 1"),
            personalData: .deleted
        ),
        TableDeclaration(
            .backfillStates,
            "backfill-states",
            key: "name",
            value: .bytes("whether the backfill is complete"),
            personalData: .none
        ),
        TableDeclaration(
            .backfillProgress,
            "backfill-progress",
            key: "name",
            value: .record(BackfillProgress.self),
            personalData: .none
        ),
        TableDeclaration(
            .incidents,
            "incidents",
            key: "name │ subject",
            value: .record(Incident.self),
            personalData: .none
        ),
        UsedSlices.table,
    ]
}
