package import KVStore

/// Slows a node's background work while its requests queue. The work calls ``pause()`` after each step: an email
/// (except those about a user's account, such as a password reset), a batch of an import or a report, or a page of a
/// backfill.
///
/// The pacer concludes that requests queue if some of them are slow and its probe is slow too. The probe fetches a
/// timestamp, which passes through the same task pool and main loops. Neither sign is enough by itself: a request may
/// wait for the payment gateway, and a busy store may still serve all requests in time. A node whose requests queue
/// also asks the others to yield, through an ``OverloadNotice``.
///
/// While requests queue, the spacing between steps doubles; while they do not, it shrinks to nothing. Steps get their
/// turns in order of arrival, and both the spacing and a single pause are capped, so no work starves.
///
/// The rendering of an email's PDF, which is the largest part of the email's cost, yields earlier, because its thread
/// has a low priority.
package actor BackgroundPacer {
    package struct Dependencies: Sendable {
        let now: @Sendable () -> MonotonicTime
        let sleep: @Sendable (Duration) async throws -> Void
        let requestCount: @Sendable () -> UInt64
        let slowRequestCount: @Sendable (_ threshold: Duration) -> UInt64

        /// - Parameters:
        ///   - requestCount: Returns the number of requests that the node has served.
        ///   - slowRequestCount: Returns how many of them took longer than a threshold. Nil counts all.
        package init(
            now: @escaping @Sendable () -> MonotonicTime,
            sleep: @escaping @Sendable (Duration) async throws -> Void,
            requestCount: @escaping @Sendable () -> UInt64,
            slowRequestCount: (@Sendable (_ threshold: Duration) -> UInt64)? = nil
        ) {
            self.now = now
            self.sleep = sleep
            self.requestCount = requestCount
            self.slowRequestCount = slowRequestCount ?? { _ in requestCount() }
        }
    }

    /// The longest pause. It is well within the leases of a report and of the maintenance tasks.
    static let maxPause = Duration.seconds(2)
    /// The longest pause of a call job, which holds no lease while it pauses. Many calls run at once, so each waits
    /// longer.
    static let maxCallPause = Duration.seconds(4)
    private static let spacings = Duration.milliseconds(5)...Duration.milliseconds(250)
    private static let probeInterval = Duration.milliseconds(250)
    private static let toleratedDelay = Duration.milliseconds(10)
    /// With fewer requests, a delay comes from the background work itself, which may use the whole node.
    private static let minRequestsPerSecond = 10.0
    private static let slowRequest = Duration.milliseconds(100)
    private static let toleratedSlowShare = 0.02
    /// How long an overload is assumed to last after it was last seen.
    private static let overloadMemory = Duration.seconds(2)

    private let dependencies: Dependencies
    private let probe: @Sendable () async throws -> Void
    private let notice: OverloadNotice?
    private var lastCheck: (at: MonotonicTime, requestCount: UInt64, slowCount: UInt64)
    /// The result of the last check.
    private var areRequestsQueueing = false
    private var lastOverload: MonotonicTime?
    private var lastNotice: (readAt: MonotonicTime, isPosted: Bool)?
    private var lastAdjustment: MonotonicTime
    private var isProbing = false
    /// The lowest latency of any probe. It is due to the network, and does not indicate load.
    private var fastestProbe: Duration?
    private var spacing = Duration.zero
    private var lastTurn: MonotonicTime
    /// The sum of all pauses.
    package private(set) var pausedTime = Duration.zero

    /// - Parameter notice: Nil if the node considers only its own requests.
    package init(_ database: Database, _ dependencies: Dependencies, notice: OverloadNotice? = nil) {
        self.init(dependencies, notice: notice) { _ = try await database.snapshot(patience: .seconds(1)) }
    }

    init(
        _ dependencies: Dependencies,
        notice: OverloadNotice? = nil,
        probe: @escaping @Sendable () async throws -> Void
    ) {
        let now = dependencies.now()
        self.dependencies = dependencies
        self.probe = probe
        self.notice = notice
        lastCheck = (now, dependencies.requestCount(), dependencies.slowRequestCount(Self.slowRequest))
        lastAdjustment = now
        lastTurn = now
    }

    /// Watches the node's requests until the task is cancelled, also while it has no background work of its own.
    package func run() async {
        while (try? await dependencies.sleep(Self.probeInterval * 2)) != nil {
            // The network's own latency has to be known before the first overload.
            if fastestProbe == nil { _ = await isProbeLate() }
            await check()
            if areRequestsQueueing { await notice?.post() }
        }
    }

    /// Whether this node's requests have queued in the last seconds. Optional work for a request can then wait longer.
    package var isOverloaded: Bool { lastOverload.map { dependencies.now() - $0 < Self.overloadMemory } ?? false }

    /// Waits for the caller's next turn, or until its task is cancelled. Returns the length of the pause.
    @discardableResult
    package func pause() async -> Duration { await pause(atMost: Self.maxPause) }

    @discardableResult
    func pause(atMost limit: Duration) async -> Duration {
        await adjustSpacing()
        guard spacing > .zero else { return .zero }
        let now = dependencies.now()
        let turn = min(max(lastTurn, now) + spacing, now + limit)
        lastTurn = max(lastTurn, turn)
        let pause = turn - now
        pausedTime += pause
        try? await dependencies.sleep(pause)
        return pause
    }

    private func adjustSpacing() async {
        guard dependencies.now() - lastAdjustment >= Self.probeInterval else { return }
        lastAdjustment = dependencies.now()
        await check()
        if areRequestsQueueing ? true : await isNoticePosted() {
            spacing = min(max(spacing, Self.spacings.lowerBound) * 2, Self.spacings.upperBound)
        } else {
            spacing = spacing > Self.spacings.lowerBound ? spacing * 3 / 4 : .zero
        }
    }

    private func check() async {
        let previous = lastCheck
        let now = dependencies.now()
        guard !isProbing, now - previous.at >= Self.probeInterval else { return }
        lastCheck = (now, dependencies.requestCount(), dependencies.slowRequestCount(Self.slowRequest))
        let served = Double(lastCheck.requestCount - previous.requestCount)
        let areSlow =
            served >= Self.minRequestsPerSecond * ((now - previous.at) / .seconds(1))
            && Double(lastCheck.slowCount - previous.slowCount) > served * Self.toleratedSlowShare
        areRequestsQueueing = areSlow ? await isProbeLate() : false
        if areRequestsQueueing { lastOverload = dependencies.now() }
    }

    private func isNoticePosted() async -> Bool {
        guard let notice else { return false }
        let now = dependencies.now()
        if let lastNotice, now - lastNotice.readAt < Self.probeInterval * 2 { return lastNotice.isPosted }
        lastNotice = (now, lastNotice?.isPosted ?? false)
        let isPosted = await notice.isPosted(within: Self.overloadMemory)
        lastNotice = (now, isPosted)
        return isPosted
    }

    private func isProbeLate() async -> Bool {
        isProbing = true
        defer { isProbing = false }
        let start = dependencies.now()
        do { try await probe() } catch { return true }
        let latency = dependencies.now() - start
        let fastest = min(fastestProbe ?? latency, latency)
        fastestProbe = fastest
        // A timestamp takes one round trip on the node that issues them, and two once another node has taken over.
        return latency > fastest * 2 + Self.toleratedDelay
    }
}
