/// A webhook endpoint: a URL that receives some types of events.
public struct SandboxEndpoint: Hashable, Sendable {
    /// `we_…`
    public let id: String
    /// The creation time in milliseconds since 1970.
    public let created: Int64
    public internal(set) var url: String
    /// Event types, or `*` for all.
    public internal(set) var events: [String]
    public internal(set) var isEnabled = true

    /// Signs its callbacks.
    public var secret: String { "whsec" + id.dropFirst(2) }

    public func receives(_ event: SandboxEvent) -> Bool {
        isEnabled && event.due >= created && (events.contains("*") || events.contains(event.type))
    }
}

extension SandboxBook {
    /// Stripe's limit.
    private static let maxEndpoints = 16

    mutating func createEndpoint(_ url: String, _ events: [String]) -> SandboxResponse {
        guard endpoints.count < Self.maxEndpoints else {
            return .refused("", "You have reached the maximum of \(Self.maxEndpoints) webhook endpoints.")
        }
        let endpoint = SandboxEndpoint(id: newID("we"), created: now, url: url, events: events)
        endpoints.append(endpoint)
        return .endpoint(endpoint, isNew: true)
    }

    mutating func updateEndpoint(
        _ id: String,
        _ url: String?,
        _ events: [String]?,
        _ isEnabled: Bool?
    ) -> SandboxResponse {
        guard let index = endpoints.firstIndex(where: { $0.id == id }) else { return .missing }
        if let url { endpoints[index].url = url }
        if let events { endpoints[index].events = events }
        if let isEnabled { endpoints[index].isEnabled = isEnabled }
        return .endpoint(endpoints[index], isNew: false)
    }

    mutating func deleteEndpoint(_ id: String) -> SandboxResponse {
        guard let index = endpoints.firstIndex(where: { $0.id == id }) else { return .missing }
        return .deleted(endpoint: endpoints.remove(at: index).id)
    }
}
