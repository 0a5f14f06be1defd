import DomainCore

/// Going live copies nothing of reports from a rehearsal. Organizers must save and schedule their queries again.
extension ReportsCapability: CarryOverProvider {
    package static let tablesToSetUpAgain = [
        "report-definitions": "saved reports", "report-schedules": "scheduled reports",
    ]

    package static let droppedTables = ["reports", "report-parts", "report-queues"]
}
