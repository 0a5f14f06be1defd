/// A departure from the rule that an admin's write needs a recent login, and is logged in the commit of the write.
///
/// `docs/operating/staff-logins.md` lists the exceptions for operators.
package enum AdminWriteException: Sendable {
    /// A repair of the cluster must work on full disks and without a quorum, so it is logged in the background, and its
    /// login is checked only if the store can read the session.
    case repair
    /// A bulk write changes many keys, with one request for each page. It is logged in the background, where
    /// repetitions share an entry.
    case bulk
    /// A write to the key-value service is treated like ``bulk`` if a session sends it. Operators' tokens and API keys
    /// are exempt.
    case applicationData
    /// The request needs no recent login, and is not logged.
    case exempt

    /// The exceptions, by method and the router's path pattern.
    package static let all: [Endpoint: Self] = Dictionary(
        uniqueKeysWithValues: repairs.map { ($0, Self.repair) } + bulkWrites.map { ($0, Self.bulk) }
            + keyWrites.map { ($0, Self.applicationData) } + (backups + inspections).map { ($0, Self.exempt) }
    )

    private static let namespace = "/v1/namespaces/{namespace}"
    private static let node = "/v1/cluster/nodes/{id}"
    private static let partition = "/v1/cluster/partitions/{id}"

    private static let repairs: [Endpoint] = [
        .post("/v1/cluster/nodes"), .post("\(node)/replace"), .post("\(node)/drain"), .post("\(node)/undrain"),
        .post("\(node)/decommission"), .post("\(node)/recommission"), .post("/console/nodes/{node}/drain"),
        .post("\(partition)/transfer-leadership"), .post("\(partition)/move"), .post("\(partition)/split"),
        .post("\(partition)/merge"), .post("\(partition)/abandon"),
        .post("/v1/cluster/recovery"), .post("/v1/cluster/clock/confirm"), .post("/v1/cluster/upgrade/finalize"),
    ]

    private static let bulkWrites: [Endpoint] = [.post("\(namespace)/imports"), .post("\(namespace)/reverts")]

    /// Programs write these thousands of times a second.
    private static let keyWrites: [Endpoint] = [
        .put("/v1/kv"), .delete("/v1/kv"), .put("/v1/kv/**"), .delete("/v1/kv/**"),
        .post("/v1/kv/transactions"), .put("/v1/kv/transactions"), .delete("/v1/kv/transactions"),
        .put("\(namespace)/kv/**"), .delete("\(namespace)/kv/**"), .delete("\(namespace)/kv"),
        .post("\(namespace)/transactions"), .post("\(namespace)/locks/**"), .delete("\(namespace)/locks/**"),
        .post("\(namespace)/leases"), .post("\(namespace)/leases/{lease}/renewals"),
        .delete("\(namespace)/leases/{lease}"),
    ]

    /// The routes of backups and restores, which refuse sessions. A backup reports its progress continuously, and a
    /// restore replaces the log.
    private static let backups: [Endpoint] = [
        .put("/v1/backup/latest"), .put("/v1/backup/follower"), .post("/v1/backup/drills"),
        .put("/v1/restore"), .put("/v1/restore/rows"), .put("/v1/restore/completion"),
    ]

    /// Searches and checks, which store at most their own result.
    private static let inspections: [Endpoint] = [
        .post("/v1/verify"), .post("/v1/cluster/comparison"), .post("/console/verification"),
        .post("/console/checks"), .post("/console/personal-data"),
    ]
}
