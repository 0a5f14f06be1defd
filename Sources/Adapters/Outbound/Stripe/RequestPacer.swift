import DomainPayments

/// Spaces one node's requests, and chooses which of the waiting ones is next.
///
/// Requests of one priority go in order of arrival. Each slot goes to the highest priority that waits, except that a few
/// are offered to a lower one first, so that none starves.
struct RequestPacer<Request> {
    /// How long all requests wait after a 429.
    static var pause: Duration { .seconds(1) }
    /// How far a request may be ahead of its slot.
    private let tolerance = Duration.milliseconds(200)
    private let firstOffers: [GatewayPriority] = [
        .checkout, .checkout, .settlement, .checkout, .settlement, .checkout, .settlement, .poll,
    ]

    private var lanes: [[(request: Request, deadline: ContinuousClock.Instant)]] = GatewayPriority.allCases.map { _ in
        []
    }
    private var offer = 0
    private var nextSlot: ContinuousClock.Instant?

    /// When ``advance(to:interval:)`` can admit the next request, or nil if none waits.
    var nextAdmission: ContinuousClock.Instant? { lanes.allSatisfy(\.isEmpty) ? nil : nextSlot.map { $0 - tolerance } }

    mutating func add(_ request: Request, _ priority: GatewayPriority, deadline: ContinuousClock.Instant) {
        lanes[priority.rawValue].append((request, deadline))
    }

    /// Removes the requests that may be sent now, and those whose deadline precedes the next slot.
    mutating func advance(
        to now: ContinuousClock.Instant,
        interval: Duration
    ) -> (admitted: [Request], refused: [Request]) {
        var admitted: [Request] = []
        var refused: [Request] = []
        var slot = max(now, nextSlot ?? now)
        while slot - tolerance <= now, let request = takeNext() {
            admitted.append(request)
            slot += interval
        }
        nextSlot = slot
        let earliest = slot - tolerance
        for lane in lanes.indices {
            refused += lanes[lane].filter { $0.deadline < earliest }.map(\.request)
            lanes[lane].removeAll { $0.deadline < earliest }
        }
        return (admitted, refused)
    }

    private mutating func takeNext() -> Request? {
        guard let highest = lanes.firstIndex(where: { !$0.isEmpty }) else { return nil }
        let offered = firstOffers[offer].rawValue
        offer = (offer + 1) % firstOffers.count
        return lanes[lanes[offered].isEmpty ? highest : offered].removeFirst().request
    }

    /// Call after a 429.
    mutating func backOff(at now: ContinuousClock.Instant) {
        nextSlot = max(nextSlot ?? now, now + Self.pause + tolerance)
    }
}
