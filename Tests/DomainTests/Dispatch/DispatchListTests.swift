import Domain
import KVStore
import TestAssertions
import Testing

@testable import DomainDispatch

/// Lists that are longer than one page.
@Suite struct DispatchListTests {
    @Test func associateSeesAllEngagementsAndRefusals() async throws {
        try await DispatchFixture.run { world in
            let associates = world.associates
            let rita = world.rita
            var organizations: [OrganizationID] = []
            for number in 0...PageRequest.usualLimit {
                let manager = try await world.user("manager\(number)")
                _ = try await associates.engage(rita, in: .personal(manager), skills: [], zones: nil, by: manager)
                organizations.append(.personal(manager))
            }
            try await expectEqual(associates.status(of: rita).organizations, organizations.sorted())
            for organization in organizations { try await associates.dismiss(rita, from: organization, by: rita) }
            try await expectEqual(associates.refusals(by: rita), organizations.sorted())
        }
    }

    @Test func serviceIsFoundAfterFiveThousandOthersInItsCell() async throws {
        let world = try await DispatchFixture()
        let details = try await world.dispatchServices.service(world.service(), in: world.organization).record.details
        let ids = (0..<5_200).map { DispatchServiceID(1 << 62 + $0) }
        for start in stride(from: 0, to: ids.count, by: 200) {
            _ = try await world.database.transact { txn in
                for id in ids[start..<start + 200] {
                    try await txn.insert(DispatchService(id, of: world.organization, details, at: world.now))
                }
            }
        }
        let last = PageRequest(after: withUnsafeBytes(of: ids[5_198].rawValue.bigEndian) { Array($0) })
        let page = try await world.dispatchServices.nearby(DispatchFixture.point(), minutes: nil, for: world.rita, last)
        expectEqual(page.items.map(\.service.id), [ids[5_199]])
    }

    @Test func managerOfAThousandOrganizationsSeesTheRequestsOfTheLast() async throws {
        let world = try await DispatchFixture()
        let organizations = Organizations(world.registry.services)
        let mia = Actor(user: world.mia, roles: .donor)
        var last = world.organization
        for _ in 0...PageRequest.limits.upperBound {
            let made: Organization = try await world.result { respond in
                try await organizations.create(name: "Wells", mia, once: nil) { respond($0) }
            }
            last = made.id
        }
        let details = try await world.dispatchServices.service(world.service(), in: world.organization).record.details
        let service: DispatchService = try await world.result {
            try await world.dispatchServices.create(details, in: last, by: world.mia, once: nil, answer: $0)
        }
        let request = try await world.request(service.id)
        let page = try await world.requests.list(.readable, for: world.mia, PageRequest())
        expectEqual(page.items.map(\.request.id), [request])
    }

    @Test func openRequestsAreListedNewestFirstWithoutThoseThatEnded() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service()
            let scheduled = try await world.request(service) { $0.startsAt = world.now.advanced(by: .seconds(86_400)) }
            try await world.cancel(world.request(service))
            let searching = try await world.request(service)
            try await expectEqual(world.requests.open(of: world.rita).map(\.id), [searching, scheduled])
        }
    }
}
