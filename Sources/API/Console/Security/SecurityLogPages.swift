import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The console's equivalent of `galactl security-log`.
struct SecurityLogPages: PlatformPageGroup {
    private static let path = "/console/security-log"

    private let sessions: Sessions
    private let services: Services

    init(_ services: PageServices, _ platform: Platform) {
        sessions = services.api.sessions
        self.services = platform.services
    }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, for: .admins) { try await show(.actions, $0) },
            PageRoute(Self.path + "/refusals", for: .admins) { try await show(.refusals, $0) },
        ]
    }

    private struct Row: Sendable {
        let who: String
        /// The id by which the list can be filtered.
        let account: String?
        let phrase: String
        let subject: String?
        let details: String
    }

    private struct View: Sendable {
        let isRefusals: Bool
        /// The query that selects one account.
        let filter: String?
        let rows: [Row]
        let more: String?
    }

    private func show(_ list: SecurityEntry.List, _ call: PageCall) async throws -> PageReply {
        let user = call.query["user"].flatMap { UserID($0) }
        let page = try await sessions.securityEntries(list, of: user, call.page(limit: 50), call.actor())
        let organizations = try await services.database.snapshot()
            .identities(of: Array(Set(page.items.compactMap(\.entry.organization))))
        let view = View(
            isRefusals: list == .refusals,
            filter: user.map { "?user=\($0)" },
            rows: page.items.map {
                Self.row($0, organization: $0.entry.organization.flatMap { organizations[$0]?.name })
            },
            more: call.next(page).map { next in next + (user.map { "&user=\($0)" } ?? "") }
        )
        return .page("console-security-log", view, title: "Security log")
    }

    private static func row(_ named: NamedSecurityEntry, organization: String?) -> Row {
        let entry = named.entry
        var details = [entry.at.consoleText]
        if entry.count > 1 { details.append("\(entry.count) times") }
        if let organization { details.append("for \(organization)") }
        if let client = entry.client, !client.isEmpty { details.append("from \(client)") }
        if entry.keyID != nil { details.append("with an API key") }
        return Row(
            who: named.actorName ?? (entry.actor == nil ? "Somebody" : "A former user"),
            account: entry.actor?.description,
            phrase: entry.action.phrase,
            subject: named.subjectName,
            details: details.joined(separator: ", ")
        )
    }
}
