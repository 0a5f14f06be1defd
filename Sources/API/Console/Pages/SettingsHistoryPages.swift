import APIPageFramework
import APIRequestHandling
import APISiteServices
import APIStore
import HTTPTypes
import Hummingbird
import KVStore

/// The console's equivalent of `galactl config history` and `rollback`.
struct SettingsHistoryPages: SimplePageGroup {
    private static let path = SettingsPages.path + "/history"

    let platform: Platform
    private var store: ConfigurationStore { platform.configuration }
    private var database: Database { platform.services.database }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, for: .admins, show: list),
            PageRoute(
                Self.path + "/{version}",
                for: .admins,
                performing: [.rollBackConfiguration],
                show: preview,
                send: rollBack
            ),
        ]
    }

    private struct ChangeRow: Sendable {
        let name: String
        let from: String?
        let to: String?

        init?(_ change: ConfigurationChange) {
            guard let name = change.name else { return nil }
            self.name = name
            from = change.previous?.displayed
            to = change.value?.displayed
        }
    }

    private struct VersionRow: Sendable {
        let version: Int
        let when: String
        let author: String?
        let reason: String?
        /// The version that a rollback restored. Nil for an ordinary change.
        let restored: String?
        let isCurrent: Bool
        var changes: [ChangeRow] = []
    }

    private struct HistoryView: Sendable {
        let versions: [VersionRow]
        let more: String?
    }

    @Sendable private func list(_ call: PageCall) async throws -> PageReply {
        let request = try call.page(limit: 100)
        let page = try await store.history(of: nil, request)
        let names = try await names(of: page.items.compactMap(\.changedBy))
        var versions: [VersionRow] = []
        for change in page.items {
            if versions.last?.version != change.version {
                let row = VersionRow(
                    version: change.version,
                    when: change.changedAt.consoleText,
                    author: change.changedBy.map { names[$0] ?? "operator \($0)" },
                    reason: change.comment,
                    restored: change.rollbackTo.map { "\($0)" },
                    isCurrent: versions.isEmpty && request.after == nil
                )
                versions.append(row)
            }
            if let row = ChangeRow(change) { versions[versions.count - 1].changes.append(row) }
        }
        let view = HistoryView(versions: versions, more: call.next(page))
        return .page("console-settings-history", view, title: "Settings history")
    }

    /// Operator accounts are not in the store, and so are missing from the result.
    private func names(of users: [UserID]) async throws -> [UserID: String] {
        let snapshot = try await database.snapshot()
        var names: [UserID: String] = [:]
        for user in Set(users) {
            names[user] = try await snapshot.user(user)?.profile.name
        }
        return names
    }

    // MARK: Rollback

    private struct RollbackView: Sendable {
        let version: Int
        let isDefaults: Bool
        let changes: [ChangeRow]
    }

    private static func version(_ call: PageCall) throws(Problem) -> Int {
        guard let version = UInt32(call.part("version")) else { throw .notFound() }
        return Int(version)
    }

    @Sendable private func preview(_ call: PageCall) async throws -> PageReply {
        let version = try Self.version(call)
        do {
            let changes = try await store.previewRollback(to: version).compactMap(ChangeRow.init)
            let view = RollbackView(version: version, isDefaults: version == 0, changes: changes)
            return .page("console-settings-rollback", view, title: "Go back to version \(version)")
        } catch let error as DomainError where error.kind == .invalid {
            throw Problem.notFound()
        }
    }

    @Sendable private func rollBack(_ call: PageCall) async throws -> PageReply {
        let version = try Self.version(call)
        let comment = try call.read { $0.optional("comment", "Reason", .text(1...200)) }
        let author = ConfigurationAuthor(call.optionalUser, comment: comment)
        let key = try call.key(for: .rollBackConfiguration, choosing: .integer(Int64(version)))
        do {
            _ = try await call.runIdempotent {
                try await store.rollBack(to: version, by: author, once: key, answer: ConfigSchemas.answer)
            }
        } catch TransactionError.unknown {
            return ConfirmingView(
                "We are restoring the values",
                "Check again in a moment. It will not be done twice.",
                call
            ).reply
        }
        return .redirect(SettingsPages.path + "?restored")
    }
}
