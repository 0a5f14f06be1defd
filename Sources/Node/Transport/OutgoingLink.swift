import KVStore
import NIOCore
import Raft

/// The outgoing link to one peer for one traffic class. It connects on demand and reconnects after failures.
///
///     idle ──message to send, and the backoff is over──▶ connecting ──handshake──▶ open
///       ◀───────────────── failure, close ───────────────────┴──────────────────────┘
///
/// While connecting, messages are queued up to the limit. They are dropped if the attempt fails, as are all messages
/// during the backoff. A peer to which nothing is sent is never dialed.
///
/// Once the link is open, messages are encoded immediately and only their bytes are retained.
///
/// Confined to the transport's event loop, except for its gauge.
final class OutgoingLink {
    let peer: NodeID
    let traffic: TrafficClass
    let gauge: QueueGauge
    private(set) var connection: PeerConnection?
    private(set) var isOpen = false
    private(set) var lastSent = NIODeadline.now()
    /// The last connection failure, remembered so that repeats are not logged.
    var lastFailure: ConnectionFailure?

    private let eventLoop: any EventLoop
    private let counters: NodeCounters
    private let options: TransportOptions
    private let entropy: any EntropySource & Sendable
    /// Messages queued until the handshake completes.
    private var waiting: [StoreMessage] = []
    private var waitingBytes = 0
    /// Messages encoded on the connection but not yet flushed.
    private var unsentMessages = 0
    private var unsentBytes = 0
    private var isConnecting = false
    private var reconnectAt = NIODeadline.now()
    private var failures = 0
    private var openedAt = NIODeadline.now()
    /// Tracked writes that have not completed.
    private var unfinishedWrites = 0
    /// Bytes written since the last tracked write.
    private var untrackedBytes = 0
    private var lastProgress = NIODeadline.now()

    init(
        _ peer: NodeID,
        _ traffic: TrafficClass,
        on eventLoop: any EventLoop,
        gauge: QueueGauge,
        options: TransportOptions,
        entropy: any EntropySource & Sendable,
        counters: NodeCounters
    ) {
        self.peer = peer
        self.traffic = traffic
        self.eventLoop = eventLoop
        self.gauge = gauge
        self.options = options
        self.entropy = entropy
        self.counters = counters
    }

    /// Queues a message for the next ``flush()``. Returns false if the queue is full or the message cannot be encoded.
    func add(_ message: StoreMessage) -> Bool {
        // Compute the message's size only if the queue is nearly full.
        guard gauge.hasCapacity(for: WireLimits.messageBytes) || gauge.hasCapacity(for: message.waitingBytes) else {
            return false
        }
        if isOpen, let connection { return encode(message, on: connection) }
        let bytes = message.waitingBytes
        waiting.append(message)
        waitingBytes += bytes
        gauge.add(bytes)
        return true
    }

    /// Sends the queued messages, keeps them while connecting, or drops them during the backoff.
    ///
    /// - Returns: True if the caller must dial the peer.
    func flush() -> Bool {
        if isOpen {
            write()
            return false
        }
        if isConnecting || waiting.isEmpty { return false }
        guard NIODeadline.now() >= reconnectAt else {
            dropUnsent()
            return false
        }
        isConnecting = true
        return true
    }

    /// Drops all messages that have not been flushed.
    func dropUnsent() {
        counters.messagesDropped.add(waiting.count + unsentMessages)
        gauge.release(waitingBytes + unsentBytes)
        waiting = []
        waitingBytes = 0
        unsentMessages = 0
        unsentBytes = 0
    }

    /// Why the link is closed. Nil if no attempt has failed since the peer last connected to this node: it may have
    /// just restarted.
    var currentFailure: ConnectionFailure? { !isOpen && failures > 0 ? lastFailure : nil }

    /// Resets the backoff, because the peer is known to be up.
    func resetBackoff() {
        reconnectAt = .now()
        failures = 0
    }

    // MARK: Connection lifecycle

    func connecting(by connection: PeerConnection) { self.connection = connection }

    func opened() {
        isConnecting = false
        isOpen = true
        openedAt = .now()
        lastProgress = .now()
        lastFailure = nil
        guard let connection else { return }
        let messages = waiting
        gauge.release(waitingBytes)
        waiting = []
        waitingBytes = 0
        for message in messages where !encode(message, on: connection) { counters.messagesDropped.add(1) }
        write()
    }

    /// Starts the backoff after a failed attempt or a closed connection.
    func ended() {
        let livedLong = isOpen && NIODeadline.now() - openedAt >= .nanoseconds(options.backoff.upperBound.nanoseconds)
        failures = livedLong ? 0 : failures + 1
        isConnecting = false
        isOpen = false
        connection = nil
        reconnectAt = .now() + backoffDelay()
        dropUnsent()
    }

    /// Returns a capped exponential backoff. It is jittered to 50–100%, so that nodes that lost the same peer do not
    /// all reconnect at once.
    private func backoffDelay() -> TimeAmount {
        let maxDelay = options.backoff.upperBound.nanoseconds
        let first = options.backoff.lowerBound.nanoseconds
        let delay = min(maxDelay, first << min(16, max(0, failures - 1)))
        let half = max(1, delay / 2)
        return .nanoseconds(half + Int64(entropy.next() % UInt64(half)))
    }

    // MARK: Writing

    private func encode(_ message: StoreMessage, on connection: PeerConnection) -> Bool {
        guard let bytes = connection.append(message) else { return false }
        unsentMessages += 1
        unsentBytes += bytes
        gauge.add(bytes)
        return true
    }

    private func write() {
        guard unsentMessages > 0, let connection else { return }
        let now = NIODeadline.now()
        let messages = unsentMessages
        let bytes = unsentBytes
        unsentMessages = 0
        unsentBytes = 0
        lastSent = now
        counters.messagesSent.add(messages)
        untrackedBytes += bytes
        guard shouldTrackWrite(at: now) else {
            connection.flush(promise: nil)
            return gauge.release(bytes)
        }
        untrackedBytes = 0
        if unfinishedWrites == 0 { lastProgress = now }
        unfinishedWrites += 1
        let written = eventLoop.makePromise(of: Void.self)
        written.futureResult.assumeIsolated().whenComplete { [self] result in
            unfinishedWrites -= 1
            lastProgress = .now()
            gauge.release(bytes)
            if case .failure = result { counters.messagesDropped.add(messages) }
        }
        connection.flush(promise: written)
    }

    /// The kernel usually accepts a write immediately, and a completion callback costs as much as encoding a message.
    /// So writes are only sampled, except that all are tracked while one is outstanding.
    private func shouldTrackWrite(at now: NIODeadline) -> Bool {
        unfinishedWrites > 0 || untrackedBytes >= Self.maxUntrackedBytes
            || now - lastProgress >= Self.maxUntrackedTime
    }

    private static let maxUntrackedBytes = 64 << 10
    private static let maxUntrackedTime = TimeAmount.milliseconds(100)

    /// Returns whether outstanding writes have made no progress for the stall timeout.
    func isStalled(at now: NIODeadline) -> Bool {
        unfinishedWrites > 0 && now - lastProgress >= .nanoseconds(options.stallTimeout.nanoseconds)
    }
}
