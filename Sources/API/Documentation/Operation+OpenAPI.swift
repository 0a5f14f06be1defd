package import APIRequestHandling
import DomainAPIKeys
import HTTPTypes

/// The OpenAPI representation of an operation.
extension Operation {
    /// The operation ID, such as `getEventsEventTotals`.
    package var id: String {
        let words = path.split { !$0.isLetter && !$0.isNumber }.filter { $0 != "v1" }.map {
            $0.prefix(1).uppercased() + $0.dropFirst()
        }
        return method.rawValue.lowercased() + words.joined()
    }

    var security: JSON {
        let token = JSON.object([("token", .array([]))])
        // One requirement needs all its scopes, and here any scope is enough.
        let keys = keyScopeNames.map { JSON.object([("apiKey", .array([.string($0)]))]) }
        switch access {
        case .nobody: return .array([])
        case .optional: return .array([.object([]), token] + keys)
        case .users, .sessions, .admins: return .array([token] + keys)
        }
    }

    var keyScopeNames: [String] { keyScopes.map(\.rawValue).sorted() }

    /// Whether the responses carry a `RateLimit` header.
    var hasRateLimit: Bool {
        if case .addresses = rate { return true }
        return access != .nobody
    }

    package var parameters: [JSON] {
        inputs.map { input in
            var members: [(name: String, value: JSON)] = [
                ("name", .string(input.name)), ("in", .string(input.location.rawValue)),
                ("required", .bool(input.isRequired)),
            ]
            if !input.about.isEmpty { members.append(("description", .string(input.about))) }
            members.append(("schema", input.schema.json))
            return .object(members)
        }
    }
}
