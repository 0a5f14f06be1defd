import DomainAPIKeys
import DomainAccounts
import DomainCore
package import Logging
import NIOConcurrencyHelpers
import ServiceLifecycle

/// Writes a node's security events to its JSON log, and stores those that have no transaction of their own.
///
/// Anybody can cause a refusal, so refusals are counted in memory and stored in one bounded commit a minute. A restart
/// loses the counts of that minute, but not their lines in the JSON log.
package final class SecurityMonitor: Service {
    private struct Key: Hashable {
        let action: ActivityAction
        let actor: UserID?
        var keyID: UInt64?
    }

    private struct Reader: Hashable {
        let read: BulkRead
        let source: String
        let account: String
        let keyID: UInt64?
        let client: String?
    }

    /// The most tallies of one kind that name an account. Further accounts share one without a name.
    package static let maxAccountsPerAction = 20
    /// The maximum number of tallies that name an admin's request, so that all fit into one commit after an outage.
    private static let maxAdminWrites = 100
    private static let flushInterval = Duration.seconds(60)
    private static let bulkReadInterval = Duration.hours(1)
    private static let maxReaders = 10_000

    /// Nil on a node without users.
    private let services: Services?
    private let logger = NIOLockedValueBox<Logger?>(nil)
    private let tallies = NIOLockedValueBox<[Key: SecurityLog.Tally]>([:])
    /// When each reader's bulk read was last logged.
    private let readers = NIOLockedValueBox<[Reader: Instant]>([:])

    init(_ services: Services?) { self.services = services }

    package func write(to logger: Logger) { self.logger.withLockedValue { $0 = logger } }

    // MARK: Events

    /// Writes a line for a successful authentication or a new password. These are not stored.
    func accepted(_ action: String, account: String, client: String?, factors: String? = nil) {
        line(.info, action, ["account": account, "client": client, "factors": factors])
    }

    /// - Parameter account: The id of an existing account. Never pass a typed name, which may be a password.
    func refused(_ action: ActivityAction, account: String?, client: String?) {
        line(.notice, action.name, ["account": account, "client": client])
        count(.init(action, in: .refusals, by: account.flatMap { UserID($0) }), client: client)
    }

    /// Counts a login that was refused without a check. It costs the client nothing, so only the first in each minute
    /// is logged.
    func throttled(client: String) {
        guard count(.init(.loginThrottled, in: .refusals, by: nil), client: client) == 1 else { return }
        line(.notice, ActivityAction.loginThrottled.name, ["client": client])
    }

    /// Counts a page of a backup. A backup must work on full disks, so it cannot wait for a commit.
    package func backupRead(_ context: APIContext) {
        var tally = SecurityLog.Tally(.backupRead, in: .actions, by: context.caller?.user)
        tally.keyID = context.caller?.key?.id.rawValue
        guard count(tally, client: context.remoteAddress) == 1 else { return }
        line(.notice, tally.action.name, ["account": context.caller?.id, "client": context.remoteAddress])
    }

    /// Logs a caller's reads of a source from one address at most once an hour, so that polling cannot bury other entries.
    func bulkRead(_ read: BulkRead, of source: String, by caller: Caller, client: String?) {
        let keyID = caller.key?.id.rawValue
        let reader = Reader(read: read, source: source, account: caller.id, keyID: keyID, client: client)
        guard let now = services?.now else { return }
        let isFirst = readers.withLockedValue { readers in
            if let last = readers[reader], now < last.advanced(by: Self.bulkReadInterval) { return false }
            if readers.count >= Self.maxReaders { readers = [:] }
            readers[reader] = now
            return true
        }
        guard isFirst else { return }
        var tally = SecurityLog.Tally(read.activity, in: .actions, by: caller.user)
        tally.keyID = keyID
        count(tally, client: client)
        line(.notice, read.activity.name, ["account": caller.id, "client": client, "subject": source])
    }

    /// Counts an admin's write whose entry is in no commit.
    func adminWrite(_ tally: SecurityLog.Tally) {
        count(tally, client: tally.client)
        let fields: KeyValuePairs<String, String?> = [
            "description": tally.action.phrase, "account": tally.actor?.description, "client": tally.client,
            "apiKey": tally.keyID?.description,
        ]
        line(.notice, tally.action.name, fields)
    }

    /// Writes a line for each sensitive action of a request that has taken effect, or may have.
    func report(_ entries: [SecurityEntry], requestID: String) async {
        guard !entries.isEmpty, let services else { return }
        let committed = try? await SecurityLog(services).committed(among: entries)
        for entry in committed ?? Array(entries.suffix(1)) {
            let fields: KeyValuePairs<String, String?> = [
                "description": entry.action.phrase, "account": entry.actor?.description, "client": entry.client,
                "organization": entry.organization?.description, "subject": entry.subject?.description,
                "apiKey": entry.keyID?.description, "requestId": requestID,
                "outcome": committed == nil ? "unknown" : nil,
            ]
            line(.notice, entry.action.name, fields)
        }
    }

    private func line(_ level: Logger.Level, _ action: String, _ fields: KeyValuePairs<String, String?>) {
        var metadata: Logger.Metadata = ["security": .string(action)]
        for case (let name, let value?) in fields { metadata[name] = .string(value) }
        logger.withLockedValue { $0 }?.log(level: level, "Security event.", metadata: metadata)
    }

    // MARK: Tallies

    /// Returns the tally's count since the last flush.
    @discardableResult
    private func count(_ tally: SecurityLog.Tally, client: String?) -> UInt64 {
        var tally = tally
        tally.count = 1
        tally.client = client
        tally.last = services?.now
        return merge(tally)
    }

    @discardableResult
    private func merge(_ new: SecurityLog.Tally) -> UInt64 {
        tallies.withLockedValue { tallies in
            var key = Key(action: new.action, actor: new.actor, keyID: new.keyID)
            if tallies[key] == nil, tallies.keys.count(where: { $0.action == new.action }) >= Self.maxAccountsPerAction
            {
                key = Key(action: new.action, actor: nil)
            }
            if tallies[key] == nil, new.action.name == AdminWrite.actionName,
                tallies.keys.count(where: { $0.action.name == AdminWrite.actionName }) >= Self.maxAdminWrites
            {
                key = Key(action: .furtherAdminWrites, actor: nil)
            }
            var tally = tallies[key] ?? SecurityLog.Tally(key.action, in: new.list, by: key.actor)
            tally.client = new.client
            tally.keyID = new.keyID
            tally.last = new.last
            tally.count += new.count
            tallies[key] = tally
            return tally.count
        }
    }

    /// Stores the tallies. After a failure they are kept for the next time, so an unknown outcome may count twice.
    package func flush() async {
        guard let services else { return }
        let taken = tallies.withLockedValue { tallies in
            defer { tallies = [:] }
            return Array(tallies.values)
        }
        do {
            try await SecurityLog(services).append(taken)
        } catch {
            for tally in taken { merge(tally) }
        }
    }

    /// Stores the tallies, until graceful shutdown.
    package func run() async throws {
        try? await cancelWhenGracefulShutdown {
            while true {
                try await Task.sleep(for: Self.flushInterval)
                await self.flush()
            }
        }
    }
}

extension ActivityAction {
    static let wrongPassword = ActivityAction("wrong-password", "was refused: wrong password")
    static let unknownAccount = ActivityAction("unknown-account", "was refused: no such account")
    static let wrongCode = ActivityAction("wrong-code", "was refused: right password, but wrong code")
    static let blockedLogin = ActivityAction("blocked-account", "was refused: the account is blocked")
    static let actionRefused =
        ActivityAction("action-refused", "was refused an action: no recent login, no second factor, or too new a right")
    fileprivate static let loginThrottled = ActivityAction("login-throttled", "was refused: too many attempts")
    fileprivate static let furtherAdminWrites =
        ActivityAction(AdminWrite.actionName, "sent further requests as an admin; see the node's log")
    fileprivate static let backupRead = ActivityAction("backup-read", "read a page of a full backup")
}
