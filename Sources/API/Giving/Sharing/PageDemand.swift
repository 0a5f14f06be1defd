import APISiteServices

/// Counts the requests for one kind of page, to tell which events are busy on this node. ``SharedStates`` caches the
/// pages of busy events.
///
/// If the node gets ``threshold`` requests in one second, every event with at least two of them is busy in that second
/// and the next. An event is also busy after ``steadySeconds`` seconds in a row with at least two anonymous requests
/// each. Signed-in requests do not count there, so an organizer who works on a page does not make it busy.
struct PageDemand {
    static let threshold = 20
    static let steadySeconds = 5
    private static let eventsLimit = 4_096

    private struct Count {
        var requests = 0
        var anonymous = 0
        /// For how many seconds before this one the event has had several anonymous requests.
        var streak = 0
        var wasBusy = false
    }

    private(set) var second: Int64 = 0
    private var counts: [EventID: Count] = [:]
    private var requests = 0

    mutating func advance(to now: Int64) {
        guard now > second else { return }
        let last = now == second + 1 ? counts : [:]
        counts = last.compactMapValues { count in
            let streak = count.anonymous > 1 ? count.streak + 1 : 0
            let wasBusy = isCrowded(count) || streak >= Self.steadySeconds
            return streak > 0 || wasBusy ? Count(streak: streak, wasBusy: wasBusy) : nil
        }
        second = now
        requests = 0
    }

    mutating func count(_ id: EventID, isSignedIn: Bool) {
        requests += 1
        guard counts[id] != nil || counts.count < Self.eventsLimit else { return }
        counts[id, default: Count()].requests += 1
        if !isSignedIn { counts[id]?.anonymous += 1 }
    }

    func isBusy(_ id: EventID) -> Bool { counts[id].map { $0.wasBusy || isCrowded($0) } ?? false }

    private func isCrowded(_ count: Count) -> Bool { requests >= Self.threshold && count.requests > 1 }
}
