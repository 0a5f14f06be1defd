import APIRequestHandling

/// The number of streams that one connection may have open.
///
/// A client silently queues the calls beyond the limit. That suits a burst of short calls, but Rust's and Java's clients
/// open a stream for each watch. So the limit grows with the long-lived streams, and the namespace's memory bounds them.
///
/// If a client on gRPC's C core, such as Python's, opens over 500 streams at once, the remaining streams start when
/// another call begins or ends.
struct StreamCapacity {
    private static let step = 100
    /// The step once the long-lived streams fill the first limit. gRPC's C core applies a new limit only when a call begins
    /// or ends, so that call must fit together with all the watches that are queued before it.
    private static let largeStep = 5_000
    /// Reserved for each long-lived stream beyond the first ``GRPCLimits/streams``.
    private static let streamBytes = 8 << 10

    /// It never falls, because the client may be opening streams up to it.
    private var limit = GRPCLimits.streams
    private var longLived = 0
    private var reservations: [MemoryBudget.Reservation] = []

    /// A cancelled call frees its stream at once, but may still wait for the store.
    var maxRunningCalls: Int { 2 * limit }

    /// Counts a stream until it is removed. Returns false if it must be refused for lack of memory.
    mutating func add(_ stream: GRPCStream, of peer: Peer) -> Bool {
        guard stream.raisesStreamLimit else { return true }
        longLived += 1
        guard longLived > GRPCLimits.streams else { return true }
        guard let reservation = peer.reserve(bytes: Self.streamBytes) else { return false }
        reservations.append(reservation)
        return true
    }

    mutating func remove(_ stream: GRPCStream) {
        guard stream.raisesStreamLimit else { return }
        longLived -= 1
        if reservations.count > max(0, longLived - GRPCLimits.streams) { reservations.removeLast() }
    }

    /// Returns the limit to announce, if it has changed.
    mutating func raiseLimit() -> Int? {
        guard GRPCLimits.streams + longLived >= limit + Self.step else { return nil }
        limit += longLived < GRPCLimits.streams ? Self.step : Self.largeStep
        return limit
    }
}
