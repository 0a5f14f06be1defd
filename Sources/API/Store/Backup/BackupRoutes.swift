import APIRequestHandling
import APISharedServices
import BackupFormat
import DomainBackup
import GalaText
import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

/// The routes behind `galactl backup`. `galactl` reads the store's rows page by page, and stores them itself.
///
/// Although the routes are declared for admins, they refuse a user with the admin role: only operator accounts may call
/// them. An API key with the scope `backup` may call the routes for backups, but not those for a restore.
package struct BackupRoutes: CoreRouteGroup {
    static let title = "Backup"
    static let about = """
        `galactl backup` uses these routes. The rows contain password hashes and other secrets, so only the operators \
        in the accounts file may call them, or create a key that does. \
        Until a restore is complete, a node serves only `/v1/restore`, `/v1/cluster`, `/livez`, `/readyz`, `/metrics` \
        and an operator's login. Other requests get 503 `restoring`.
        """
    static let problems: [ProblemKind] = [refused] + ContinuousBackupRoutes.problems

    private static let refused = ProblemKind("restore-refused", 409, "The request conflicts with the current state.")
    private static let mediaType = "application/octet-stream"
    private static let rowsBytesLimit = 3 << 20
    private static let count = IntegerRule(range: Int64(0)...Int64(1) << 53, unit: "")
    private static let level = IntegerRule(range: Int64(1)...Int64(UInt32.max), unit: "")
    private static let from = QueryParameter("from", FormRule<HexadecimalKey>(), "The key at which the page begins.")
    private static let upTo = QueryParameter("upTo", FormRule<HexadecimalKey>(), "The key before which the pages end.")
    private static let confirmed = QueryParameter(
        "confirmed",
        count,
        "For concurrent requests: the number of rows, counted from the first, whose requests have succeeded."
    )
    private static let concurrentLoads: Int64 = 4
    private static let offset = QueryParameter("offset", count, "The number of earlier rows.")
    private static let backup = QueryParameter("backup", FormRule<DecimalTimestamp>(), "The backup's timestamp.")

    private let monitor: BackupMonitor
    private let following: ContinuousBackupRoutes
    private let incidents: Incidents
    private let site: any SiteHooks
    private let securityLog: SecurityMonitor
    private let gate: RestoreGate
    private let database: Database
    private let cluster: String
    private var restore: ClusterRestore { gate.restore }

    init?(_ services: CoreServices) {
        guard let platform = services.platform else { return nil }
        monitor = platform.backupMonitor
        following = ContinuousBackupRoutes(monitor: monitor, effects: platform.effects)
        incidents = platform.incidents
        site = platform.siteHooks
        securityLog = services.sessions.securityLog
        gate = platform.restoreGate
        database = platform.services.database
        cluster = platform.cluster
    }

    var routes: [Route] { (backupRoutes + following.routes).map { $0.allowingKeys(.backup) } + restoreRoutes }

    func metrics() async -> [MetricFamily] { monitor.metrics }

    func setupChecks() async -> [SetupCheck] {
        let drills = await incidents.open().filter { ["backup-drill", "backup-settings"].contains($0.name) }
        let isLive = await !site.isTestMode
        return await monitor.checks(isLive: isLive) + drills.map { SetupCheck($0.name, .warning, $0.text) }
    }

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
                let reading = try await monitor.read()
                return Status(cluster: cluster, level: database.level, cuts: monitor.backups.cuts(), reading: reading)
            },
            Route(
                .get("/v1/backup/rows"),
                "Returns a page of all keys at a timestamp, and keeps that readable for ten minutes.",
                for: .admins,
                acceptsTimestamp: true,
                query: [Self.from, Self.upTo],
                reply: Self.page
            ) { call in
                try Self.requireOperator(call.context)
                guard let timestamp = call.at else { throw Problem.invalid(parameter: "at", "is required") }
                let from = try call.parameter(Self.from)?.bytes ?? KeySpace.everything.lower
                let end = try call.parameter(Self.upTo)?.bytes ?? KeySpace.everything.upper
                guard from.lexicographicallyPrecedes(end) else {
                    throw Problem.invalid(parameter: "upTo", "must be after `from`")
                }
                securityLog.backupRead(call.context)
                return try await monitor.backups.page(at: timestamp, from: from, upTo: end)
            },
            Route(
                .put("/v1/backup/latest"),
                "Records that a backup is complete.",
                for: .admins,
                body: Self.completion,
                reply: .nothing
            ) { call in
                try Self.requireOperator(call.context)
                guard try await call.body.timestamp < monitor.now() else {
                    throw Problem.invalid(pointer: "/timestamp", "must not be in the future")
                }
                try await monitor.backups.complete(
                    call.body.timestamp,
                    isOnDataDisk: monitor.isDataDisk(call.body.disk)
                )
                _ = try? await monitor.read()
            },
        ]
    }

    private struct Status: Sendable {
        let cluster: String
        let level: FeatureLevel
        let cuts: [[UInt8]]
        let reading: BackupMonitor.Reading
    }

    private static let status = ResponseSchema<Status>(
        "BackupStatus",
        [
            .text("cluster") { $0.cluster },
            .integer("level", "The feature level.") { Int64($0.level.rawValue) },
            .member("timestamp", .timestamp, "A new timestamp, for use in `?at=`.") { $0.reading.now },
            .time("time") { $0.reading.now.instant },
            .time("latest", .orAbsent, "The time of the latest complete backup.") {
                $0.reading.latest?.timestamp.instant
            },
            .member("base", .timestamp, .orAbsent, "Its timestamp, unless a recovery may have lost its writes.") {
                $0.reading.base
            },
            .member("cuts", ResponseSchema<[String]>.list(of: .text), "The keys between partitions, in hexadecimal.") {
                $0.cuts.map(\.hexadecimal)
            },
            .member("follower", follower, .orAbsent, "The destination with the empty id, if it continues.") {
                $0.reading.follower
            },
            .member("destinations", ResponseSchema<[Destination]>.list(of: destination), "All that are expected.") {
                status in
                status.reading.destinations.enumerated().map { Destination($1, position: $0, at: status.reading.now) }
            },
            .flag("holdsEffects", "Whether effects are held.") { $0.reading.holdsEffects },
            .member(
                "idleKeys",
                ResponseSchema<[String]>.list(of: .text),
                "The prefixes of the keys that an idle cluster keeps writing, in hexadecimal."
            ) { _ in ContinuousBackups.idleKeys.map(\.hexadecimal) },
            .time("brokenAt", .orAbsent, "The time of a failed verification that no later one has passed.") {
                $0.reading.failure?.timestamp.instant
            },
            .time("unverifiedSince", .orAbsent, "The time of a recovery after which payouts are still held.") {
                $0.reading.unverifiedSince
            },
        ]
    )

    private static let follower = ResponseSchema<ContinuousBackupRecord>(
        "BackupFollower",
        [
            .text("follower", "Identifies the process.") { $0.follower },
            .text("history") { $0.history },
            .member("checkpoint", .timestamp, "The latest one that the destination may have.") { $0.checkpoint },
        ]
    )

    private struct Destination: Sendable {
        let record: ContinuousBackupRecord
        let continues: Bool
        let health: BackupHealth
        let schedule: CheckSchedule

        init(_ destination: BackupDestination, position: Int, at now: Timestamp) {
            record = destination.record
            continues = destination.continues
            health = destination.health(at: now)
            schedule = CheckSchedule(destination, position: position, at: now)
        }
    }

    private static let destination = ResponseSchema<Destination>(
        "BackupDestination",
        [
            .text("id") { $0.record.id },
            .text("destination", "Empty if its follower has not reported it.") { $0.record.destination ?? "" },
            .text("follower", "Identifies the process.") { $0.record.follower },
            .text("history") { $0.record.history },
            .member("checkpoint", .timestamp, "The latest one that it may have.") { $0.record.checkpoint },
            .member("restorable", .timestamp, .orAbsent, "As last reported. Rely on it only if `state` is `verified`.")
            {
                $0.record.restorable == .zero ? nil : $0.record.restorable
            },
            .text("error", .orAbsent, "Why the last checkpoint, full backup or removal failed.") { $0.record.error },
            .flag("continues", "False after a restore or a recovery: it needs a new history.") { $0.continues },
            .flag("held", "Whether effects were held at the follower's last report.") { $0.record.isHeld },
            .member("full", .timestamp, .orAbsent, "The newest full backup that was read back.") { $0.record.full },
            .member("fullRequested", .timestamp, .orAbsent, "When a full backup was last requested.") {
                $0.record.fullRequested
            },
            .flag("verificationDue", "Whether its follower should verify the cluster now.") {
                $0.schedule.isVerificationDue
            },
            .flag("drillDue", "Whether its follower should run a drill now.") { $0.schedule.isDrillDue },
            .choice("state", BackupHealth.State.allCases.map(\.rawValue)) { $0.health.state.rawValue },
            .text("detail", "The finding of `galactl doctor`.") { $0.health.detail },
        ]
    )

    static let rowsDescription = ResponseDescription(
        status: 200,
        about: "The rows.",
        schema: .string(),
        mediaType: mediaType
    )

    private static let page = Reply<EntryPage>([rowsDescription]) { page, _ in
        var bytes = BackupPage.header(next: page.next)
        for item in page.entries { BackupRow(key: item.key, item.entry).encode(into: &bytes) }
        return response(rows: bytes)
    }

    static func response(rows bytes: [UInt8]) -> Response {
        let headers: HTTPFields = [.contentType: mediaType, .cacheControl: "no-store"]
        return Response(status: .ok, headers: headers, body: .init(byteBuffer: ByteBuffer(bytes: bytes)))
    }

    @Sendable private static func completion(_ body: inout Body) -> (timestamp: Timestamp, disk: String?) {
        (timestamp(&body), body.optional("disk", .bytes(1...64, example: "b1/2049"), "Names a folder's file system."))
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
                let choice = call.body
                return try await gate.begin(choice.source, level: choice.level, advancesClock: choice.advancesClock)
            },
            Route(
                .put("/v1/restore/rows"),
                "Loads consecutive rows of the backup.",
                for: .admins,
                query: [Self.backup.description, Self.offset.description, Self.confirmed.description],
                largeBody: Self.rows,
                bytesLimit: Self.bytesLimit,
                reply: .nothing,
                problems: [Self.refused]
            ) { call in
                let backup = try Self.required(Self.backup, call).value
                let entries = try Self.entries(call.body.bytes, of: backup)
                let offset = UInt64(try Self.required(Self.offset, call))
                let confirmed = try call.parameter(Self.confirmed).map { UInt64($0) }
                try await restore.load(entries, at: offset, of: backup, confirmed: confirmed)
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

    private struct Choice: Sendable {
        let source: RestoreState.Source
        let level: UInt32
        let advancesClock: Bool
    }

    @Sendable private static func choice(_ body: inout Body) -> Choice {
        let source = RestoreState.Source(
            cluster: body.required("cluster", .bytes(1...255, example: "gala"), "The cluster that was backed up."),
            timestamp: timestamp(&body),
            keys: UInt64(body.required("keys", count))
        )
        let step = "If the backup is from the future, cluster time steps past it. This cannot be undone."
        return Choice(
            source: source,
            level: UInt32(body.required("level", level, "The backup's feature level.")),
            advancesClock: body.optional("advanceClock", .flag, step) ?? false
        )
    }

    private static let state = ResponseSchema<RestoreState>(
        "RestoreState",
        [
            .choice("phase", RestoreState.Phase.allCases.map(\.name)) { $0.phase.name },
            .integer("loaded", "The number of rows that have been loaded.") { Int64(clamping: $0.loaded) },
            .integer("concurrency", "How many requests with rows to send at once.") { _ in concurrentLoads },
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

    /// Refuses a user's session. The route's `.admins` has already refused everybody else except operator accounts and
    /// permitted API keys, and neither has a session.
    @inline(never)
    static func requireOperator(_ context: APIContext) throws(Problem) {
        guard context.caller?.session != nil else { return }
        var problem = Problem.forbidden
        problem.detail = "Backups need an operator's account, from the accounts file."
        throw problem
    }

    @inline(never)
    static func required<R, Input>(_ parameter: QueryParameter<R>, _ call: Call<Input>) throws -> R.Value {
        if let value = try call.parameter(parameter) { return value }
        throw Problem.invalid(parameter: parameter.name, "is required")
    }
}
