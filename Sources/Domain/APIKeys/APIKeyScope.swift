/// A set of routes that an API key may call. The raw values are stored, and are the names in the API.
package enum APIKeyScope: String, CaseIterable, Sendable {
    /// `read` and `write` apply to a namespace of the key-value service. `write` does not imply `read`.
    case read
    case write
    case readGifts = "gifts:read"
    case readTickets = "tickets:read"
    case recordGifts = "gifts:record"
    case checkIn = "tickets:check-in"
    case metrics
    case backup
    case cluster

    package static let ofCluster: [APIKeyScope] = [.metrics, .backup, .cluster]
    package static let ofNamespaces: [APIKeyScope] = [.read, .write]
    package static let ofOrganizations: [APIKeyScope] = [.readGifts, .readTickets, .recordGifts, .checkIn]
}
