import APIRequestHandling
import APISiteServices
import DomainMeetings

extension MeetingScope: NamedCase {}

/// The query parameter `scope`. Changing a series from one date on splits it into several meetings, called parts, and
/// `scope` says whether a request applies to one part or to the series.
extension MeetingRoutes {
    static let laterParts = QueryParameter(
        "scope",
        .choice(MeetingScope.self),
        "`series` includes the later parts of a split series. The default is `part`."
    )
    static let allParts = QueryParameter(
        "scope",
        .choice(MeetingScope.self),
        "`series` includes all parts of a split series. The default is `part`."
    )
}

extension Call {
    func meetingScope() throws(Problem) -> MeetingScope { try parameter(MeetingRoutes.allParts) ?? .part }

    /// Returns the idempotency key. Its fingerprint covers the scope, so a result for one part is not replayed for all.
    func keyWithMeetingScope() throws(Problem) -> RequestKey? {
        guard let key, try meetingScope() == .series else { return key }
        return RequestKey(caller: key.caller, route: key.route, key: key.key, fingerprint: key.fingerprint + [1])
    }
}
