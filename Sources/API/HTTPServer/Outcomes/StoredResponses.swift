import APIRequestHandling
import Domain
import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

/// Decides what a caller gets of a stored response, for both replays and `/v1/outcomes`.
///
/// A response is stored for at least two days, in which its caller may lose a role. Before the response is returned,
/// this type runs the `GET` route of the resource that the response shows, as the same caller:
///
///     the read succeeds   →  the stored bytes, with their placeholders filled
///     the read is refused →  the stored status and `Location`, with a placeholder for the body
///
/// The access rule is therefore that of the read, and is not written a second time. The resource follows from the
/// request's path and the response, so nothing more is stored, and the responses of earlier releases are checked too.
/// A `StoredResponseRule` names another resource if the usual one does not have the same readers as the response.
/// The response of a route for admins needs no read: the caller must still be an admin.
final class StoredResponses: Sendable {
    private static let rules = Assembly.parts(as: (any StoredResponseProvider.Type).self)
        .flatMap { $0.storedResponseRules }

    private let reads: RouteMatcher
    private let writes: RouteMatcher
    private let database: Database
    private let dependencies: RouteDependencies

    init(_ routes: [Route], _ database: Database, _ dependencies: RouteDependencies) {
        reads = RouteMatcher(routes.filter(\.operation.isRead))
        writes = RouteMatcher(routes.filter(\.operation.storesResponses))
        self.database = database
        self.dependencies = dependencies
    }

    /// The scope of an idempotency key: a method, a path and, for a guest, a third word that identifies their visit.
    private struct Scope {
        /// Some forms have a scope without a route, whose path matches no write.
        let path: String
        let isOfGuest: Bool

        init(_ text: String) {
            let words = text.split(separator: " ")
            path = String(words.dropFirst().first ?? "")
            isOfGuest = words.count > 2
        }
    }

    /// Returns a stored response as the caller may read it now.
    ///
    /// - Parameter scope: The scope of its idempotency key, such as `POST /v1/meetings`.
    /// - Throws: An error of the read that leaves it open whether the caller has access.
    func disclose(_ stored: RecordedResponse, scope: String, _ context: APIContext) async throws -> RecordedResponse {
        let scope = Scope(scope)
        let write = writes.match(scope.path)
        let schema = write?.route.operation.responses.first?.schema
        let body = (try? JSONParser.parse(ByteBuffer(bytes: stored.content))) ?? .null
        if write?.route.operation.access == .admins {
            return context.caller?.role == .admin ? stored : Self.withholding(stored, body, schema)
        }

        let rules: [StoredResponseRule?] = Self.rules.filter { $0.schemaName == schema?.name }
        for rule in rules.isEmpty ? [nil] : rules {
            if let disclosed = try await apply(rule, to: stored, body, scope, context) { return disclosed }
        }
        return Self.withholding(stored, body, schema)
    }

    /// Returns the response if a rule admits the caller. Without a rule, the usual resource decides.
    private func apply(
        _ rule: StoredResponseRule?,
        to stored: RecordedResponse,
        _ body: JSONInput,
        _ scope: Scope,
        _ context: APIContext
    ) async throws -> RecordedResponse? {
        let write = writes.match(scope.path)
        let usualPaths = [stored.location] + (write == nil ? [] : Self.enclosingPaths(of: scope.path))
        func read(_ template: String) async throws -> Response? {
            try await response(ofFirst: [Self.filling(template, write?.parameters, body)], context)
        }
        let resource: Response?
        var isAdmitted = false
        switch rule?.resource(body) ?? .usual {
        case .own:
            resource = nil
            isAdmitted = true
        case .ownIfGuest:
            resource = nil
            isAdmitted = scope.isOfGuest
        case .path(let template): resource = try await read(template)
        case .pathOrAdmin(let template):
            resource = try await read(template)
            isAdmitted = context.caller?.role == .admin
        case .paths(let first, let second): resource = try await read(first) == nil ? nil : try await read(second)
        case .usual: resource = try await response(ofFirst: usualPaths, context)
        case .usualUntil(let end):
            guard try await database.snapshot().timestamp.instant < end else { return nil }
            resource = try await response(ofFirst: usualPaths, context)
        }
        guard resource != nil || isAdmitted else { return nil }
        guard let revise = rule?.revise else { return stored }
        var current = JSONInput.null
        if let resource { current = try JSONParser.parse(await resource.body.collected()) }
        return revise(stored, body, current)
    }

    /// Runs the `GET` route of the first path that has one, as the caller. Returns nil if the route refuses them.
    private func response(ofFirst paths: [String?], _ context: APIContext) async throws -> Response? {
        guard let read = paths.compactMap({ $0.flatMap(reads.match) }).first else { return nil }
        guard read.route.operation.access != .admins || context.caller?.role == .admin else { return nil }
        var context = context
        context.coreContext.parameters = read.parameters
        let head = HTTPRequest(method: .get, scheme: nil, authority: nil, path: read.target)
        let request = Request(head: head, body: RequestBody(buffer: ByteBuffer()))
        do {
            // The hook of an admin's write must not log the read as that write.
            return try await Database.$commitHook.withValue(nil) {
                try await read.route.respond?(request, context, dependencies)
            }
        } catch  where error.deniesAccess {
            return nil
        }
    }

    /// Returns a path and those above it, nearest first. A collection such as `/v1/events` is open to all users, so
    /// the list ends before it.
    private static func enclosingPaths(of path: String) -> [String?] {
        let segments = path.split(separator: "/")
        return stride(from: segments.count, through: 3, by: -1).map {
            "/" + segments.prefix($0).joined(separator: "/")
        }
    }

    /// Returns nil if the template has a name that is neither a parameter nor a member of the body.
    private static func filling(_ template: String, _ parameters: Parameters?, _ body: JSONInput) -> String? {
        var path = ""
        for segment in template.split(separator: "/") {
            let name = String(segment.dropFirst().dropLast())
            let value = segment.hasPrefix("{") ? parameters?.get(name) ?? body.text(of: name) : String(segment)
            guard let value else { return nil }
            path += "/" + value
        }
        return path
    }

    /// Replaces the body. It keeps `id` and `status`, which show a client the outcome of its request.
    private static func withholding(
        _ stored: RecordedResponse,
        _ body: JSONInput,
        _ schema: Schema?
    )
        -> RecordedResponse
    {
        var members: [(name: String, value: JSON)] = []
        if case .object(let placeholders)? = schema?.placeholder { members = placeholders }
        for (index, member) in members.enumerated() where member.name == "id" || member.name == "status" {
            if let text = body.text(of: member.name) { members[index].value = .string(text) }
        }
        return RecordedResponse(.object(members), status: stored.status, location: stored.location)
    }
}

extension APIRequestHandling.Operation {
    /// Whether the operation stores its response under an authenticated caller's idempotency key.
    var storesResponses: Bool { key == .optional || key == .required }
}

extension Error {
    /// Whether a route responds to this error with 403 or 404.
    var deniesAccess: Bool {
        let problem = self as? Problem ?? (self as? DomainError).map { Problem($0) }
        return problem?.status == .forbidden || problem?.status == .notFound
    }
}
