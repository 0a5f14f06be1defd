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
        "The default, `series`, includes the later parts of a split series. `part` leaves them out."
    )
    static let allParts = QueryParameter(
        "scope",
        .choice(MeetingScope.self),
        "The default, `series`, includes all parts of a split series. `part` is only the meeting in the path."
    )
}

extension Call {
    func meetingScope() throws(Problem) -> MeetingScope { try parameter(MeetingRoutes.allParts) ?? .series }

    /// Returns the idempotency key. Its fingerprint covers the scope, so a result for one part is not replayed for all.
    func keyWithMeetingScope() throws(Problem) -> RequestKey? {
        guard let key, let scope = try parameter(MeetingRoutes.allParts) else { return key }
        let fingerprint = key.fingerprint + [scope == .series ? 1 : 2]
        return RequestKey(caller: key.caller, route: key.route, key: key.key, fingerprint: fingerprint)
    }
}
