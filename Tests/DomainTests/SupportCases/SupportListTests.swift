import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainSupport

@Suite struct SupportListTests {
    @Test(arguments: [false, true]) func theQueueIsMostUrgentFirstAcrossPages(isMigrated: Bool) async throws {
        let world = try await SupportFixture()
        var all: [SupportCase] = []
        for number in 0..<120 { all.append(try await world.open("\(number)")) }
        try await world.edit(all[60]) { $0.priority = .urgent }
        try await world.edit(all[0]) { $0.priority = .low }
        try await world.take(.close, in: all[1])
        for number in [0, 60] { try await world.take(.claim, in: all[number]) }
        let unassigned = (2..<120).filter { $0 != 60 }.map { "\($0)" }
        if isMigrated { try await world.rebuildIndexes() }
        try await expectEqual(world.list { $0.order = .deadline }, ["60"] + unassigned + ["0"])
        try await expectEqual(
            world.list {
                $0.order = .deadline
                $0.assignee = .some(nil)
            },
            unassigned
        )
        try await expectEqual(
            world.list {
                $0.order = .deadline
                $0.assignee = world.gil.user
            },
            ["60", "0"]
        )
        try await expectEqual(
            world.list {
                $0.order = .deadline
                $0.priority = .low
            },
            ["0"]
        )
        try await expectEqual(world.list(as: world.jo) { $0.order = .deadline }, ["60"] + unassigned + ["0"])
        try await expectEqual(world.list { _ in }, all.reversed().map(\.subject))
        try await expectEqual(world.breaches(), [])
    }

    @Test func tenTimesTheCasesCostTheSameReads() async throws {
        let world = try await SupportFixture()
        let sender = SupportParty.chat("x")
        try await world.take(.claim, in: world.open("Q", "zyxwick receipt", by: sender))
        var costs: [[Int]] = []
        for added in [139, 1_260] {
            for _ in 0..<added { try await world.open("Q", "receipt", by: sender) }
            var cost = [try await world.cost(results: 20) { $0.order = .deadline }]
            cost.append(
                try await world.cost(results: 1) {
                    $0.order = .deadline
                    $0.assignee = world.gil.user
                }
            )
            for (words, results) in [("zyxwick", 1), ("receipt", 20), ("receipt zyxwick", 1), ("nowhere", 0)] {
                cost.append(try await world.cost(results: results) { $0.words = words })
            }
            costs.append(cost)
        }
        expectEqual(costs[0], costs[1])
    }

    @Test func allOrganizationsOfAUserCount() async throws {
        let world = try await SupportFixture()
        for number in 1...1_001 as ClosedRange<UInt64> {
            let id = OrganizationID(1_000_000 + number)
            let role = number > 1_000 ? OrganizationRole.manager : .member
            let membership = Membership(organization: id, user: world.jo.user, role: role, since: .latest)
            world.model.damage(DomainKey.memberships(world.jo.user).appending(id).bytes, .bytes(membership.encoded))
        }
        try await expectEqual(
            world.database.snapshot().managedOrganizations(of: world.jo.user),
            [OrganizationID(1_001_001)]
        )
    }
}
