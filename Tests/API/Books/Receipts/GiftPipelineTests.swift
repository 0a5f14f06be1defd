import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

/// The jobs after a gift, in batches that span homes. The store must verify after each test.
@Suite struct GiftPipelineTests {
    /// Lets each of some new donors give once.
    @discardableResult
    private static func give(
        _ numbers: Range<Int>,
        _ world: CharityWorld,
        anonymous: Bool = false
    ) async throws -> [TestUser] {
        var donors: [TestUser] = []
        for number in numbers {
            donors.append(try await world.client.user("donor\(number)"))
            try await world.give(100 + number, as: donors[donors.count - 1], anonymous: anonymous)
        }
        return donors
    }

    /// Runs the jobs of all homes as those of one partition.
    @discardableResult
    private static func runPartition(_ world: CharityWorld, only names: Set<String>? = nil) async throws -> JobCounts {
        let workers = await world.server.workers { kind, _ in names?.contains(kind.name) ?? true }
        try await PartitionWorker(Home.all, workers, isTakingOver: false).drain()
        return await workers.counts
    }

    private static func jobs(_ kind: String, _ world: CharityWorld) async throws -> [StoredJob] {
        let wanted = try require(await world.server.platform.work.workers.handlers.kinds.first { $0.name == kind })
        return try rows("jobs", world).map { try StoredJob($0.key, $0.entry) }
            .filter { $0.place.kind == wanted.rawValue }
    }

    /// Runs one batch, and none of the jobs that it schedules.
    private static func commit(_ batch: [StoredJob], _ world: CharityWorld) async {
        let platform = world.server.platform
        await PartitionWorker(Home.all, platform.work.workers, isTakingOver: false).commit(batch, platform.services.now)
    }

    private static func receiptMails(_ world: CharityWorld) -> Int {
        world.sentMails.count { $0.value("Gala-Notice") == "donation-receipt" }
    }

    private static func rows(_ table: String, _ world: CharityWorld) -> [EntryPage.Entry] {
        let catalog = TableCatalog(Capabilities.all)
        return world.server.backend.contents.filter { catalog.name(of: $0.key) == table }
    }

    private static func expectNumbers(_ count: Int, _ world: CharityWorld) async throws {
        let receipts = try require(try await world.get(world.uri + "/receipts?limit=100").json["items"].array)
        let numbers = receipts.compactMap { Int($0["number"].string?.dropFirst(2) ?? "") }
        expectEqual(numbers.sorted(), Array(1...count))
    }

    @Test func oneCommitEnrollsTheDonorsNumbersTheirReceiptsAndReleasesTheirMails() async throws {
        try await CharityWorld.runWithRegister { world in
            try await Self.give(0..<6, world)
            let trips = try await world.server.backend.trips {
                try await Self.runPartition(world, only: ["donation-settled", "gifts-received"])
            }
            let catalog = TableCatalog(Capabilities.all)
            let commits = trips.compactMap { trip -> [String]? in
                if case .commit(let keys) = trip { keys.map { catalog.name(of: $0) } } else { nil }
            }
            try requireComparison(commits.count, ==, 2)
            // The first ends six jobs, and schedules the organization's two. No mail can run before the second.
            expectEqual(commits.map { $0.count { $0 == "jobs" } }, [6 + 2, 1 + 6])
            expectEqual(["donor-records", "receipt-register"].map { name in commits[1].count { $0 == name } }, [6, 6])
            try await Self.runPartition(world)
            expectEqual(Self.receiptMails(world), 6)
        }
    }

    @Test func numbersHaveNoGapDespiteStoreFailures() async throws {
        try await CharityWorld.runWithRegister { world in
            let model = world.server.backend
            for round in 0..<4 {
                try await Self.give(3 * round..<3 * round + 3, world)
                model.failures = .each(perMille: 60)
                for _ in 0..<4 {
                    _ = try? await Self.runPartition(world, only: ["donation-settled", "gifts-received"])
                    model.advance(by: .seconds(2))
                }
                model.failures = .none
                model.settle()
            }
            try await world.runJobs(after: .seconds(20))
            try await Self.expectNumbers(12, world)
            expectEqual(Self.receiptMails(world), 12)
        }
    }

    @Test func moreFirstGiftsThanFitIntoACommitOfAThousandKeysAllSucceed() async throws {
        try await CharityWorld.runWithRegister { world in
            try await Self.give(0..<80, world)
            let counts = try await Self.runPartition(world)
            expectEqual(counts.failed, 0)
            expectEqual(Self.rows("donor-records", world).count, 80)
            expectComparison(Set(Self.rows("receipt-register", world).map(\.entry.version)).count, >, 1)
            try await Self.expectNumbers(80, world)
        }
    }

    @Test func anUnreadableGiftDoesNotStopTheOthersOfItsBatch() async throws {
        try await CharityWorld.runWithRegister { world in
            try await Self.give(0..<5, world)
            let broken = try require(Self.rows("donations", world).first)
            world.server.backend.damage(broken.key, .bytes([0xFF]))
            try await expectEqual(Self.runPartition(world).failed, 1)
            expectEqual(Self.receiptMails(world), 4)
            world.server.backend.damage(broken.key, broken.entry.content)
            try await world.runJobs(after: .seconds(5))
            try await Self.expectNumbers(5, world)
        }
    }

    @Test(arguments: [false, true])
    func aDeadJobReleasesItsMailsAndItsReplaySendsNoneAgain(hasCrashed: Bool) async throws {
        try await CharityWorld.runWithRegister { world in
            try await Self.give(0..<1, world)
            try await Self.commit(Self.jobs("donation-settled", world), world)
            let platform = world.server.platform
            let worker = PartitionWorker(Home.all, platform.work.workers, isTakingOver: false)
            while let job = try await Self.jobs("gifts-received", world).first {
                if hasCrashed {
                    await worker.giveUp(job, Jobs.endedNodes)
                } else {
                    try require(await worker.postpone(job, "injected", platform.services.now))
                }
                world.server.backend.advance(by: .seconds(1))
            }
            try await expectEqual(world.attachedTexts("donation-receipt", to: "donor0").count, 1)
            let dead = try await world.client.send(.get, "/v1/jobs?status=dead").json["items"][0]["id"].string
            try await expectComparison(world.client.send(.post, "/v1/jobs/\(dead ?? "")/replay").status, <, 300)
            try await expectEqual(Self.runPartition(world).failed, 0)
            expectEqual(Self.receiptMails(world), 1)
            try await Self.expectNumbers(1, world)
        }
    }

    @Test func jobsFromBeforeAnUpgradeShareBatchesWithNewOnesAndMailOnce() async throws {
        try await CharityWorld.runWithRegister { world in
            world.server.backend.level = 4
            try await Self.give(0..<3, world)
            try await Self.runPartition(world, only: ["donation-settled"])
            try await Self.give(3..<6, world)
            world.server.backend.level = .newest
            try await Self.give(6..<9, world)
            try await Self.runPartition(world)
            try await Self.expectNumbers(9, world)
            expectEqual(Self.receiptMails(world), 9)
        }
    }

    /// A node of level 4 would end a `gifts-received` job without releasing its mails.
    @Test(arguments: [false, true]) func aMailWaitsForItsNumberOnlyAfterTheUpgrade(isUpgraded: Bool) async throws {
        try await CharityWorld.runWithRegister { world in
            if !isUpgraded { world.server.backend.level = 4 }
            try await Self.give(0..<2, world)
            let earlier = try await Self.jobs("mail", world).count
            try await Self.commit(Self.jobs("donation-settled", world), world)
            try await expectEqual(Self.jobs("mail", world).count - earlier, isUpgraded ? 0 : 2)
            world.server.backend.level = .newest
            try await Self.runPartition(world)
            expectEqual(Self.receiptMails(world), 2)
        }
    }

    @Test func aBatchFromBeforeASplitRepeatsNoJobThatTheNextWorkerHasRun() async throws {
        try await CharityWorld.runWithRegister { world in
            try await Self.give(0..<4, world)
            for kind in ["donation-settled", "gifts-received"] {
                let batch = try await Self.jobs(kind, world)
                await Self.commit([try require(batch.last)], world)
                await Self.commit(batch, world)
                expect(try await Self.jobs(kind, world).isEmpty)
            }
            try await Self.runPartition(world)
            try await Self.expectNumbers(4, world)
            expectEqual(Self.receiptMails(world), 4)
        }
    }

    @Test func aDonorWhoIsErasedWhileTheirMailIsHeldIsNeitherMailedNorNamed() async throws {
        try await CharityWorld.runWithRegister { world in
            let donors = try await Self.give(0..<2, world)
            try await Self.commit(Self.jobs("donation-settled", world), world)
            try await requireComparison(world.client.send(.delete, "/v1/users/\(donors[0].id)").status, ==, 204)
            try await expectEqual(Self.runPartition(world).failed, 0)
            expectEqual(Self.receiptMails(world), 1)
            let stored = (Self.rows("donor-records", world) + Self.rows("donor-words", world)).flatMap { row in
                if case .bytes(let value) = row.entry.content { row.key + value } else { row.key }
            }
            let text = String(decoding: stored, as: UTF8.self).lowercased()
            expectEqual(donors.map { text.contains($0.username) }, [false, true])
        }
    }

    @Test func aGiftToTwoOrganizationsIsMailedOnce() async throws {
        try await CharityWorld.runWithRegister { world in
            let donor = try await world.client.user("berta")
            let other = try await world.create("/v1/events", #"{"name": "Wells", "currency": "USD"}"#)
            let topUp = #"{"amount": 300, "currency": "USD", "source": "tok_ok"}"#
            try await world.create("/v1/wallet/top-ups", topUp, as: donor)
            let gift = """
                {"allocations": [{"eventId": "\(world.event)", "amount": 100}, {"eventId": "\(other)", "amount": 200}], \
                "currency": "USD", "source": {"type": "wallet"}}
                """
            try await world.create("/v1/donations", gift, as: donor)
            try await Self.commit(Self.jobs("donation-settled", world), world)
            let jobs = try await Self.jobs("gifts-received", world)
            try requireComparison(jobs.count, ==, 2)
            for job in jobs {
                await Self.commit([job], world)
                try await Self.runPartition(world, only: ["mail"])
            }
            expect(try await Self.jobs("mail", world).isEmpty)
            expectEqual(Self.receiptMails(world), 1)
            try await Self.expectNumbers(1, world)
        }
    }

    @Test func anonymousGiftsOfABatchStayOutOfTheDonorRecordsAndAreMailed() async throws {
        try await CharityWorld.runWithRegister { world in
            try await Self.give(0..<2, world)
            try await Self.give(2..<5, world, anonymous: true)
            try await Self.runPartition(world)
            expectEqual(Self.rows("donor-records", world).count, 2)
            expectEqual(Self.receiptMails(world), 5)
            try await Self.expectNumbers(2, world)
        }
    }
}
