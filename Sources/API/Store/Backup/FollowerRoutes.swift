internal import APIKit
internal import APIPlatform
internal import BackupFormat
internal import DomainBackup
internal import HTTPTypes
internal import Hummingbird
internal import KVStore

/// The routes behind `galactl backup follow`.
struct FollowerRoutes: Sendable {
    static let replaced = ProblemKind("follower-replaced", 409, "The request conflicts with the current state.")

    private static let from = QueryParameter("from", FormRule<HexadecimalKey>(), "The first key of the range.")
    private static let upTo = QueryParameter("upTo", FormRule<HexadecimalKey>(), "The first key after the range.")
    private static let after = QueryParameter("after", FormRule<DecimalTimestamp>(), "The cursor.")

    private struct Progress: Sendable {
        let record: FollowerRecord
        let previous: Timestamp?
        let isBehind: Bool
    }

    let monitor: BackupMonitor
    let effects: Effects

    var routes: [Route] {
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
                "Records the checkpoint that a continuous backup is about to store.",
                for: .admins,
                body: Self.progress,
                reply: .nothing,
                problems: [Self.replaced]
            ) { call in
                try BackupRoutes.requireOperator(call.context)
                try await advance(call.body)
            },
            Route(
                .delete("/v1/backup/follower"),
                "Records that the continuous backup has been turned off.",
                for: .admins,
                reply: .nothing
            ) { call in
                try BackupRoutes.requireOperator(call.context)
                try await monitor.followers.forget()
                _ = try? await monitor.read()
            },
        ]
    }

    private func advance(_ progress: Progress) async throws {
        guard try await progress.record.checkpoint < monitor.now() else {
            throw Problem.invalid(pointer: "/checkpoint", "must not be in the future")
        }
        guard progress.record.restorable <= progress.record.checkpoint else {
            throw Problem.invalid(pointer: "/restorable", "must not be after the checkpoint")
        }
        // First, because the new record erases the evidence.
        if progress.isBehind {
            try await effects.hold("The continuous backup has later data: this cluster was started from an older copy.")
        }
        try await monitor.followers.advance(to: progress.record, from: progress.previous, isBehind: progress.isBehind)
    }

    @Sendable private static func progress(_ body: inout Body) -> Progress {
        let timestamp = FormRule<DecimalTimestamp>()
        let record = FollowerRecord(
            follower: body.required("follower", .bytes(1...64, example: "9c41e07a55d2"), "Identifies the process."),
            history: body.required("history", .bytes(1...64, example: "5f0c21d7a3b8")),
            checkpoint: body.required("checkpoint", timestamp).value,
            restorable: body.optional("restorable", timestamp, "The latest restorable checkpoint.")?.value ?? .zero
        )
        return Progress(
            record: record,
            previous: body.optional("previous", timestamp, "The checkpoint that is recorded now, if any.")?.value,
            isBehind: body.optional("behind", .flag, "The destination is ahead of the cluster: hold effects.") ?? false
        )
    }

    private static let page = Reply<BackupChanges>([BackupRoutes.rowsDescription]) { page, _ in
        var bytes = BackupChangesPage.header(next: page.next?.rawValue)
        for row in page.rows { BackupRow(key: row.key, row.entry).encode(into: &bytes) }
        return BackupRoutes.response(rows: bytes)
    }
}
