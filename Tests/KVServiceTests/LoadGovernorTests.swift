import KVStore
import ModelStore
import Synchronization
import TestAssertions
import Testing

@testable import KVService

@Suite struct LoadGovernorTests {
    enum Site {
        case unused
        case prompt
        case late
        case lateElsewhere
    }

    private final class Requests: Sendable {
        let count = Mutex<UInt64>(0)
    }

    @Test(
        arguments: [
            (.unused, 200, false), (.prompt, 20, false), (.prompt, 200, true), (.late, 5, false), (.late, 20, true),
            (.lateElsewhere, 5, false), (.lateElsewhere, 20, true),
        ] as [(Site, Int, Bool)]
    )
    func applicationsAreThrottledOnlyWhileQueuesMakeTheSiteLate(
        site: Site,
        probeMilliseconds: Int,
        isThrottled: Bool
    ) async throws {
        let requests = Requests()
        let (world, shop) = try await World.make { options in
            options.siteRequests = { threshold in threshold == nil || site == .late ? requests.count.withLock { $0 } : 0
            }
            options.isSiteLateElsewhere = { site == .lateElsewhere }
        }
        let model = world.model
        let throttle = world.service.shared.throttle
        var governor = LoadGovernor(world.service)
        await governor.step()

        for _ in 0..<50 { _ = try await shop.keys.get([1]) }
        if site == .prompt || site == .late { requests.count.withLock { $0 += 10 } }
        if site == .lateElsewhere { model.pressure.domainWrites += 100 }
        model.advance(by: LoadGovernor.interval)
        let queueing: @Sendable () async -> Void = { model.advance(by: .milliseconds(probeMilliseconds)) }
        await ModelBackend.$beforeTimestamp.withValue(queueing) { await governor.step() }
        expectEqual(throttle.spacing != nil, isThrottled)

        model.advance(by: .seconds(5))
        await governor.step()
        expectNil(throttle.spacing)
    }
}
