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
        let names = try await names(in: page.items.map(\.entry.action.phrase))
        let view = View(
            isRefusals: list == .refusals,
            filter: user.map { "?user=\($0)" },
            rows: page.items.map {
                Self.row($0, organization: $0.entry.organization.flatMap { organizations[$0]?.name }, names)
            },
            more: call.next(page).map { next in next + (user.map { "&user=\($0)" } ?? "") }
        )
        return .page("console-security-log", view, title: "Security log")
    }

    /// Matches the id of a user, an organization or an event in the path that an admin's write has logged.
    private static var namedID: Regex<(Substring, kind: Substring, id: Substring)> {
        #//(?<kind>users|organizations|events)/(?<id>[0-9]+)/#
    }

    /// Returns the current name for each match of ``namedID`` whose record exists. The log itself stores no names,
    /// because an erasure would have to find them.
    private func names(in phrases: [String]) async throws -> [Substring: String] {
        let snapshot = try await services.database.snapshot()
        var names: [Substring: String] = [:]
        for match in phrases.flatMap({ $0.matches(of: Self.namedID) }) where names[match.0] == nil {
            if match.kind == "users", let id = UserID(String(match.id)) {
                names[match.0] = try await snapshot.user(id)?.username.description
            } else if match.kind == "organizations", let id = OrganizationID(String(match.id)) {
                names[match.0] = try await snapshot.identities(of: [id])[id]?.name
            } else if match.kind == "events", let id = EventID(String(match.id)) {
                names[match.0] = try await snapshot.event(id)?.details.name
            }
        }
        return names
    }

    private static func row(_ named: NamedSecurityEntry, organization: String?, _ names: [Substring: String]) -> Row {
        let entry = named.entry
        var details = [entry.at.consoleText]
        if entry.count > 1 { details.append("\(entry.count) times") }
        if let organization { details.append("for \(organization)") }
        if let client = entry.client, !client.isEmpty { details.append("from \(client)") }
        if entry.keyID != nil { details.append("with an API key") }
        return Row(
            who: named.actorName ?? (entry.actor == nil ? "Somebody" : "A former user"),
            account: entry.actor?.description,
            phrase: entry.action.phrase.replacing(namedID) { match in
                names[match.0].map { "/\(match.kind)/“\($0)”" } ?? String(match.0)
            },
            subject: named.subjectName,
            details: details.joined(separator: ", ")
        )
    }
}
