import Domain
import TestAssertions
import Testing

@testable import Outbound

@Suite struct RequestPacerTests {
    private let start = ContinuousClock.now

    /// Returns the indexes of requests that arrive together, in the order in which they are sent.
    private func order(of priorities: [GatewayPriority]) -> [Int] {
        var pacer = RequestPacer<Int>()
        for (index, priority) in priorities.enumerated() { pacer.add(index, priority, deadline: start + .seconds(999)) }
        return priorities.indices.flatMap { pacer.advance(to: start + .seconds($0), interval: .seconds(1)).admitted }
    }

    @Test func requestsAreSpacedAfterABurst() {
        var pacer = RequestPacer<Int>()
        for index in 0..<6 { pacer.add(index, .checkout, deadline: start + .milliseconds(250)) }
        let steps = [0, 99, 100, 200].map { pacer.advance(to: start + .milliseconds($0), interval: .milliseconds(100)) }
        expectEqual(steps.map(\.admitted), [[0, 1, 2], [], [3], [4]])
        expectEqual(steps.map(\.refused), [[], [], [], [5]])
        expectNil(pacer.nextAdmission)
    }

    @Test func checkoutsGoBeforeSettlementsBeforePolls() {
        expectEqual(order(of: [.poll, .settlement, .checkout, .poll, .settlement, .checkout]), [2, 5, 1, 4, 0, 3])
    }

    @Test func noPriorityStarves() {
        let priorities = GatewayPriority.allCases.flatMap { Array(repeating: $0, count: 20) }
        let sent = order(of: priorities).prefix(16).map { priorities[$0] }
        expectEqual(GatewayPriority.allCases.map { priority in sent.count { $0 == priority } }, [8, 6, 2])
    }

    @Test func theQueueAdmitsEveryRequestThatCanWait() async {
        let queue = RequestQueue(RequestRate(standard: 100, liveNodes: 1))
        await withDiscardingTaskGroup { group in
            for _ in 0..<40 { group.addTask { expect(await queue.admit(.poll, by: start + .seconds(3_600))) } }
        }
    }

    @Test func theRateAppliesToAnyHostAndFollowsTheLiveNodes() async {
        let gateway = StripeGateway(url: "http://gateway.invalid", apiKey: "sk_test_1")
        expectEqual(gateway.callInterval, .zero)
        gateway.setRate(callsPerSecond: 50)
        for nodes in [1, 3, 2] {
            gateway.shareRate(among: nodes)
            expectEqual(gateway.callInterval, .milliseconds(20 * nodes))
        }
        await gateway.shutDown()
    }
}
