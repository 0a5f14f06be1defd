internal import APIKit
internal import BackupFormat
internal import Domain
internal import HTTPTypes
internal import Hummingbird
internal import KVStore
internal import NIOCore

/// The routes behind `galactl backup`.
struct BackupRoutes: RouteGroup {
    static let title = "Backup"
    static let about = """
        `galactl backup` uses these routes. The rows contain password hashes and other secrets, so only the operators \
        in the accounts file may call them. Until a restore is complete, all other routes respond with 503 `restoring`.
        """
    static let problems: [ProblemKind] = [refused]

    private static let refused = ProblemKind("restore-refused", 409, "The request conflicts with the current state.")
    private static let mediaType = "application/octet-stream"
    private static let rowsBytesLimit = 2 << 20
    private static let count = IntegerRule(range: Int64(0)...Int64(1) << 53, unit: "")
    private static let level = IntegerRule(range: Int64(1)...Int64(UInt32.max), unit: "")
    private static let from = QueryParameter("from", FormRule<HexadecimalKey>(), "The key at which the page begins.")
    private static let offset = QueryParameter("offset", count, "The number of earlier rows.")
    private static let backup = QueryParameter("backup", FormRule<DecimalTimestamp>(), "The backup's timestamp.")

    private let monitor: BackupMonitor
    private let gate: RestoreGate
    private let database: Database
    private let cluster: String
    private var restore: ClusterRestore { gate.restore }

    init?(_ services: APIServices) {
        guard let platform = services.platform else { return nil }
        monitor = platform.backupMonitor
        gate = platform.restoreGate
        database = platform.services.database
        cluster = platform.cluster
    }

    var routes: [Route] { backupRoutes + restoreRoutes }

    func metrics() async -> [MetricFamily] { [monitor.age] }

    /// Backups are recorded only from feature level 3 on.
    func setupChecks() async -> [SetupCheck] { database.level >= .realMoney ? [await monitor.check()] : [] }

    // MARK: Backup

    private var backupRoutes: [Route] {
        [
            Route(
                .get("/v1/backup"),
                "Returns a timestamp for a new backup, and the time of the latest one.",
                for: .admins,
                reply: .value(Self.status)
            ) { call in
                try Self.requireOperator(call.context)
                let (now, latest) = try await monitor.read()
                return Status(cluster: cluster, level: database.level, now: now, latest: latest)
            },
            Route(
                .get("/v1/backup/rows"),
                "Returns a page of all keys at a timestamp, and keeps that readable for ten minutes.",
                for: .admins,
                acceptsTimestamp: true,
                query: [Self.from],
                reply: Self.page
            ) { call in
                try Self.requireOperator(call.context)
                guard let timestamp = call.at else { throw Problem.invalid(parameter: "at", "is required") }
                return try await monitor.backups.page(at: timestamp, from: call.parameter(Self.from)?.bytes)
            },
            Route(
                .put("/v1/backup/latest"),
                "Records that a backup is complete.",
                for: .admins,
                body: Self.timestamp,
                reply: .nothing
            ) { call in
                try Self.requireOperator(call.context)
                guard try await call.body < database.snapshot().timestamp else {
                    throw Problem.invalid(pointer: "/timestamp", "must not be in the future")
                }
                try await monitor.backups.complete(call.body)
                _ = try? await monitor.read()
            },
        ]
    }

    private struct Status: Sendable {
        let cluster: String
        let level: FeatureLevel
        let now: Timestamp
        let latest: Timestamp?
    }

    private static let status = ResponseSchema<Status>(
        "BackupStatus",
        [
            .text("cluster") { $0.cluster }, .integer("level", "The feature level.") { Int64($0.level.rawValue) },
            .member("timestamp", .timestamp, "A new timestamp, for use in `?at=`.") { $0.now },
            .time("time") { $0.now.instant },
            .time("latest", .orAbsent, "The time of the latest complete backup.") { $0.latest?.instant },
        ]
    )

    private static let page = Reply<EntryPage>(
        [ResponseDescription(status: 200, about: "The rows.", schema: .string(), mediaType: mediaType)]
    ) { page, _ in
        var bytes = BackupPage.header(next: page.next)
        for item in page.entries { BackupRow(item).encode(into: &bytes) }
        let headers: HTTPFields = [.contentType: mediaType, .cacheControl: "no-store"]
        return Response(status: .ok, headers: headers, body: .init(byteBuffer: ByteBuffer(bytes: bytes)))
    }

    // MARK: Restore

    private var restoreRoutes: [Route] {
        [
            Route(
                .put("/v1/restore"),
                "Begins the restore of a backup into a cluster that was started with `--restore`, or continues it.",
                for: .admins,
                body: Self.choice,
                reply: .value(Self.state),
                problems: [Self.refused]
            ) { call in
                try Self.requireOperator(call.context)
                return try await gate.begin(call.body.source, level: call.body.level)
            },
            Route(
                .put("/v1/restore/rows"),
                "Loads consecutive rows of the backup.",
                for: .admins,
                query: [Self.backup.description, Self.offset.description],
                largeBody: Self.rows,
                bytesLimit: Self.bytesLimit,
                reply: .nothing,
                problems: [Self.refused]
            ) { call in
                let backup = try Self.required(Self.backup, call).value
                let entries = try Self.entries(call.body.bytes, of: backup)
                try await restore.load(entries, at: UInt64(Self.required(Self.offset, call)), of: backup)
            },
            Route(
                .put("/v1/restore/completion"),
                "Opens the restored cluster, with its effects held. Repeat it until `phase` is `complete`.",
                for: .admins,
                reply: .value(Self.state),
                problems: [Self.refused]
            ) { call in
                try Self.requireOperator(call.context)
                return try await restore.finish()
            },
        ]
    }

    private static let rows = Operation.BodyDescription(bytesLimit: rowsBytesLimit, mediaType: mediaType) {
        (.string(), .string("@rows"))
    }

    @Sendable private static func bytesLimit(_ call: Call<Void>) throws -> Int {
        try requireOperator(call.context)
        guard call.request.mediaType == mediaType else { throw Problem.mediaType(mustBe: mediaType) }
        return rowsBytesLimit
    }

    @Sendable private static func timestamp(_ body: inout Body) -> Timestamp {
        body.required("timestamp", FormRule<DecimalTimestamp>()).value
    }

    @Sendable private static func choice(_ body: inout Body) -> (source: RestoreState.Source, level: UInt32) {
        let source = RestoreState.Source(
            cluster: body.required("cluster", .bytes(1...255, example: "gala"), "The cluster that was backed up."),
            timestamp: timestamp(&body),
            keys: UInt64(body.required("keys", count))
        )
        return (source, UInt32(body.required("level", level, "The backup's feature level.")))
    }

    private static let state = ResponseSchema<RestoreState>(
        "RestoreState",
        [
            .choice("phase", RestoreState.Phase.allCases.map(\.name)) { $0.phase.name },
            .integer("loaded", "The number of rows that have been loaded.") { Int64(clamping: $0.loaded) },
            .time("opensAt", .orAbsent, "The earliest time at which the restore can complete.") { $0.opensAt },
        ]
    )

    @inline(never)
    private static func entries(_ bytes: [UInt8], of backup: Timestamp) throws(Problem) -> [EntryPage.Entry] {
        var reader = BackupRowReader(bytes[...])
        var entries: [EntryPage.Entry] = []
        do throws(MalformedRows) {
            while let row = try reader.next() { entries.append(try EntryPage.Entry(row, of: backup)) }
        } catch {
            throw .invalid(pointer: "", "must be rows of the backup, but \(error)")
        }
        return entries
    }

    // MARK: Requests

    @inline(never)
    private static func requireOperator(_ context: APIContext) throws(Problem) {
        guard context.caller?.session != nil else { return }
        var problem = Problem.forbidden
        problem.detail = "Backups need an operator's account, from the accounts file."
        throw problem
    }

    @inline(never)
    private static func required<R, Input>(_ parameter: QueryParameter<R>, _ call: Call<Input>) throws -> R.Value {
        if let value = try call.parameter(parameter) { return value }
        throw Problem.invalid(parameter: parameter.name, "is required")
    }
}
