import KVStore

/// Watches the load of the site and of applications, and sets the ``Throttle``.
///
/// Applications' rate is halved while the site's requests are noticeably late, and raised a little otherwise. A request
/// may also wait for the payment gateway, so lateness counts only if a probe queues too: fetching a timestamp, which
/// passes through the same task pool and loops as a gift. Without the site, applications have the whole node.
struct LoadGovernor {
    static let interval = Duration.milliseconds(250)
    /// Per second. Background work alone stays below them.
    private static let minSiteRequests = 4.0
    private static let minDomainWrites = 40.0
    /// Guests arrive in bursts, so the limit outlasts a pause.
    private static let memory = Duration.seconds(5)
    private static let noticeableDelay = Duration.milliseconds(100)
    /// A request passes the queues several times.
    private static let toleratedProbeDelay = Duration.milliseconds(10)
    private static let toleratedLateShare = 0.02

    /// Running totals.
    private struct Sample {
        let at: MonotonicTime
        let siteRequests: UInt64
        let lateSiteRequests: UInt64
        let domainWrites: UInt64
    }

    private let service: NamespaceService
    private var last: Sample?
    /// Never iterated.
    private var requests: [NamespaceID: Int] = [:]
    private var siteActiveAt: MonotonicTime?

    init(_ service: NamespaceService) { self.service = service }

    mutating func step() async {
        let views = service.lastViews
        let database = service.database
        let throttle = service.shared.throttle
        guard !views.isEmpty else { return }
        let previous = last
        let earlier = requests
        let now = database.now
        let current = Sample(
            at: now,
            siteRequests: service.options.siteRequests(nil),
            lateSiteRequests: service.options.siteRequests(Self.noticeableDelay),
            domainWrites: service.shared.direct?.pressure.domainWrites ?? 0
        )
        last = current
        requests = Dictionary(uniqueKeysWithValues: views.map { ($0.namespace.id, $0.runtime.turns) })
        guard let previous, now > previous.at else { return }
        let seconds = (now - previous.at) / .seconds(1)
        let served = Double(current.siteRequests &- previous.siteRequests)
        let areLate = Double(current.lateSiteRequests &- previous.lateSiteRequests) > served * Self.toleratedLateShare
        // Gifts that arrive at other nodes show only as writes.
        if areLate || served > Self.minSiteRequests * seconds
            || Double(current.domainWrites &- previous.domainWrites) > Self.minDomainWrites * seconds
        {
            siteActiveAt = now
        }
        guard let siteActiveAt, now - siteActiveAt < Self.memory else { return throttle.lift() }
        let busiest = views.map { (requests[$0.namespace.id] ?? 0) - (earlier[$0.namespace.id] ?? 0) }.max() ?? 0
        let rate = Double(busiest) / seconds
        guard rate > Throttle.minRate / 2 else { return throttle.speedUp() }
        _ = try? await database.snapshot(patience: .seconds(1))
        if await isSiteDelayed(probeDelay: throttle.noteProbe(database.now - now), hasLateRequests: areLate) {
            throttle.slowDown(from: rate)
        } else {
            throttle.speedUp()
        }
    }

    private func isSiteDelayed(probeDelay: Duration, hasLateRequests: Bool) async -> Bool {
        guard probeDelay > Self.toleratedProbeDelay else { return false }
        // No request that needs this node is faster than the probe, even if none has completed here.
        if hasLateRequests || probeDelay > Self.noticeableDelay { return true }
        return await service.options.isSiteLateElsewhere()
    }
}
