import APIRequestHandling
import APISharedServices
import BackupFormat
import DomainBackup
import HTTPTypes
import Hummingbird
import KVStore

/// The routes behind `galactl backup follow`, and those that manage its destinations and record drills.
///
/// Here a follower is not a Raft replica, but the `galactl` process that copies changes to one destination. A drill is
/// a trial restore. Operator accounts and API keys with the scope `backup` may call the routes, but an admin's session
/// may not.
struct ContinuousBackupRoutes: Sendable {
    static let problems = [replaced, tooMany, noDestination]

    private static let conflict = "The request conflicts with the current state."
    private static let replaced = ProblemKind("follower-replaced", 409, conflict)
    private static let tooMany = ProblemKind("too-many-destinations", 409, conflict)
    private static let noDestination = ProblemKind("no-destination", 409, conflict)

    private static let id = QueryParameter("id", .bytes(0...64, example: "a3b85f0c21d7"), "Only this destination.")
    private static let interval = IntegerRule(range: Int64(0)...Int64(3_600), unit: "seconds")
    private static let from = QueryParameter("from", FormRule<HexadecimalKey>(), "The first key of the range.")
    private static let upTo = QueryParameter("upTo", FormRule<HexadecimalKey>(), "The first key after the range.")
    private static let after = QueryParameter("after", FormRule<DecimalTimestamp>(), "The cursor.")

    private struct Progress: Sendable {
        let record: ContinuousBackupRecord
        /// The checkpoint that the follower expects to replace, or nil if it expects none. If the cluster has another
        /// one, the report fails with `follower-replaced`.
        let previous: Timestamp?
        /// Whether the cluster is behind the destination, as after a start from an old disk image.
        let isBehind: Bool
    }

    let monitor: BackupMonitor
    let effects: Effects

    var routes: [Route] { reportRoutes + operatorRoutes }

    private var reportRoutes: [Route] {
        [
            Route(
                .get("/v1/backup/changes"),
                "Returns a page of the keys that were written after a cursor, as they are at a timestamp.",
                for: .admins,
                acceptsTimestamp: true,
                query: [Self.after, Self.from, Self.upTo],
                reply: Self.page
            ) { call in
                try BackupRoutes.requireOperator(call.context)
                guard let checkpoint = call.at else { throw Problem.invalid(parameter: "at", "is required") }
                let cursor = try BackupRoutes.required(Self.after, call).value
                guard cursor < checkpoint else { throw Problem.invalid(parameter: "after", "must be before `at`") }
                let lower = try call.parameter(Self.from)?.bytes ?? KeySpace.everything.lower
                let upper = try call.parameter(Self.upTo)?.bytes ?? KeySpace.everything.upper
                guard lower.lexicographicallyPrecedes(upper) else {
                    throw Problem.invalid(parameter: "upTo", "must be after `from`")
                }
                return try await monitor.backups.changes(in: KeyRange(lower, upper), after: cursor, through: checkpoint)
            },
            Route(
                .put("/v1/backup/follower"),
                "Records the checkpoint that a follower is about to store, and what it has read back.",
                for: .admins,
                body: Self.progress,
                reply: .nothing,
                problems: [Self.replaced, Self.tooMany]
            ) { call in
                try BackupRoutes.requireOperator(call.context)
                try await advance(call.body)
            },
        ]
    }

    private var operatorRoutes: [Route] {
        [
            Route(
                .delete("/v1/backup/follower"),
                "Stops expecting all destinations of the continuous backup, or one, and resolves their incidents.",
                for: .admins,
                query: [Self.id],
                reply: .nothing
            ) { call in
                try BackupRoutes.requireOperator(call.context)
                try await monitor.continuousBackups.forget(call.parameter(Self.id))
                _ = try? await monitor.read()
            },
            Route(
                .post("/v1/backup/full-requests"),
                "Asks the followers of all destinations, or of one, for a full backup.",
                for: .admins,
                body: Self.fullRequest,
                reply: .value(Self.requested),
                problems: [Self.noDestination]
            ) { call in
                try BackupRoutes.requireOperator(call.context)
                return try await monitor.continuousBackups.requestFullBackup(of: call.body)
            },
            Route(
                .post("/v1/backup/drills"),
                "Records the result of a drill. A failure is an incident until a drill of that destination passes.",
                for: .admins,
                body: Self.drill,
                reply: .nothing
            ) { call in
                try BackupRoutes.requireOperator(call.context)
                let (subject, error, isSettings) = call.body
                if isSettings { return try await monitor.backups.recordSettings(in: subject, error: error) }
                try await monitor.continuousBackups.recordDrill(of: subject, error: error)
            },
        ]
    }

    private func advance(_ progress: Progress) async throws {
        var record = progress.record
        let now = try await monitor.now()
        for (name, time) in [("checkpoint", record.checkpoint), ("verified", record.verified), ("full", record.full)] {
            if let time, time >= now { throw Problem.invalid(pointer: "/\(name)", "must not be in the future") }
        }
        guard record.restorable <= record.checkpoint else {
            throw Problem.invalid(pointer: "/restorable", "must not be after the checkpoint")
        }
        // The hold comes first, because the new record erases the evidence that the cluster was behind.
        if progress.isBehind {
            try await effects.hold("The continuous backup has later data: this cluster was started from an older copy.")
        }
        record.isHeld = try await monitor.holdsEffects()
        try await monitor.continuousBackups.advance(to: record, from: progress.previous, isBehind: progress.isBehind)
    }

    @Sendable private static func progress(_ body: inout Body) -> Progress {
        let timestamp = FormRule<DecimalTimestamp>()
        var record = ContinuousBackupRecord(
            follower: body.required("follower", .bytes(1...64, example: "9c41e07a55d2"), "Identifies the process."),
            history: body.required("history", .bytes(1...64, example: "5f0c21d7a3b8")),
            checkpoint: body.required("checkpoint", timestamp).value,
            restorable: body.optional("restorable", timestamp, "The latest restorable checkpoint.")?.value ?? .zero
        )
        record.id = body.optional("id", .bytes(0...64, example: "a3b85f0c21d7"), "Identifies the destination.") ?? ""
        record.destination = body.optional("destination", .bytes(1...500, example: "s3://backups/gala"))
        record.intervalSeconds = body.optional("intervalSeconds", interval, "The time between two reports.").map {
            UInt64($0)
        }
        record.verified = body.optional("verified", timestamp, "When this run's last complete read-back began.")?.value
        record.full = body.optional("full", timestamp, "The newest full backup that was read back.")?.value
        record.isCopying = body.optional("copying", .flag, "A full backup is being made.") ?? false
        record.damage = body.optional("damage", .bytes(1...1_000), "Until a new full backup is read back.")
        record.error = body.optional("error", .bytes(1...1_000), "Why the last checkpoint or full backup failed.")
        return Progress(
            record: record,
            previous: body.optional("previous", timestamp, "The checkpoint that is recorded now, if any.")?.value,
            isBehind: body.optional("behind", .flag, "The destination is ahead of the cluster: hold effects.") ?? false
        )
    }

    @Sendable private static func fullRequest(_ body: inout Body) -> String? {
        body.optional("id", .bytes(0...64, example: "a3b85f0c21d7"), "Only this destination.")
    }

    private static let requested = ResponseSchema<Timestamp>(
        "FullBackupRequest",
        [.member("timestamp", .timestamp, "The full backup will be later than this.") { $0 }]
    )

    @Sendable private static func drill(_ body: inout Body) -> (destination: String, error: String?, isSettings: Bool) {
        (
            body.required("destination", .bytes(1...500, example: "s3://backups/gala")),
            body.optional("error", .bytes(1...1_000), "Why the drill has failed. Absent if it has passed."),
            body.optional("settings", .flag, "The result is that of backing up the settings in this folder.") ?? false
        )
    }

    private static let page = Reply<BackupChanges>([BackupRoutes.rowsDescription]) { page, _ in
        var bytes = BackupChangesPage.header(next: page.next?.rawValue)
        for row in page.rows { BackupRow(key: row.key, row.entry).encode(into: &bytes) }
        return BackupRoutes.response(rows: bytes)
    }
}
