import Domain
import DomainHarness
import HTTPTypes
import KVStore
import MailParsing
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
        _ scene: CharityScene,
        anonymous: Bool = false
    ) async throws -> [TestUser] {
        var donors: [TestUser] = []
        for number in numbers {
            donors.append(try await scene.client.user("donor\(number)"))
            try await scene.give(100 + number, as: donors[donors.count - 1], anonymous: anonymous)
        }
        return donors
    }

    /// Runs the jobs of all homes as those of one partition.
    @discardableResult
    private static func runPartition(_ scene: CharityScene, only names: Set<String>? = nil) async throws -> JobCounts {
        let workers = await scene.server.workers { kind, _ in names?.contains(kind.name) ?? true }
        try await PartitionWorker(Home.all, workers, isTakingOver: false).drain()
        return await workers.counts
    }

    private static func jobs(_ kind: String, _ scene: CharityScene) async throws -> [StoredJob] {
        let wanted = try require(await scene.server.platform.work.workers.handlers.kinds.first { $0.name == kind })
        return try rows("jobs", scene).map { try StoredJob($0.key, $0.entry) }
            .filter { $0.place.kind == wanted.rawValue }
    }

    /// Runs one batch, and none of the jobs that it schedules.
    private static func commit(_ batch: [StoredJob], _ scene: CharityScene) async {
        let platform = scene.server.platform
        await PartitionWorker(Home.all, platform.work.workers, isTakingOver: false).commit(batch, platform.services.now)
    }

    private static func receiptMails(_ scene: CharityScene) -> Int {
        scene.sentMails.count { $0.value("Gala-Notice") == "donation-receipt" }
    }

    private static func rows(_ table: String, _ scene: CharityScene) -> [EntryPage.Entry] {
        let catalog = TableCatalog(Capabilities.all)
        return scene.server.backend.contents.filter { catalog.name(of: $0.key) == table }
    }

    private static func expectNumbers(_ count: Int, _ scene: CharityScene) async throws {
        let receipts = try require(try await scene.get(scene.uri + "/receipts?limit=100").json["items"].array)
        let numbers = receipts.compactMap { Int($0["number"].string?.dropFirst(2) ?? "") }
        expectEqual(numbers.sorted(), Array(1...count))
    }

    @Test func oneCommitEnrollsTheDonorsNumbersTheirReceiptsAndReleasesTheirMails() async throws {
        try await CharityScene.runWithRegister { scene in
            try await Self.give(0..<6, scene)
            let trips = try await scene.server.backend.trips {
                try await Self.runPartition(scene, only: ["donation-settled", "gifts-received"])
            }
            let catalog = TableCatalog(Capabilities.all)
            let commits = trips.compactMap { trip -> [String]? in
                if case .commit(let keys) = trip { keys.map { catalog.name(of: $0) } } else { nil }
            }
            try requireComparison(commits.count, ==, 2)
            // The first ends six jobs, and schedules the organization's two. No mail can run before the second.
            expectEqual(commits.map { $0.count { $0 == "jobs" } }, [6 + 2, 1 + 6])
            expectEqual(["donor-records", "receipt-register"].map { name in commits[1].count { $0 == name } }, [6, 6])
            try await Self.runPartition(scene)
            expectEqual(Self.receiptMails(scene), 6)
        }
    }

    @Test func numbersHaveNoGapDespiteStoreFailures() async throws {
        try await CharityScene.runWithRegister { scene in
            let model = scene.server.backend
            for round in 0..<4 {
                try await Self.give(3 * round..<3 * round + 3, scene)
                model.failures = .each(perMille: 60)
                for _ in 0..<4 {
                    _ = try? await Self.runPartition(scene, only: ["donation-settled", "gifts-received"])
                    model.advance(by: .seconds(2))
                }
                model.failures = .none
                model.settle()
            }
            try await scene.runJobs(after: .seconds(20))
            try await Self.expectNumbers(12, scene)
            expectEqual(Self.receiptMails(scene), 12)
        }
    }

    @Test func moreFirstGiftsThanFitIntoACommitOfAThousandKeysAllSucceed() async throws {
        try await CharityScene.runWithRegister { scene in
            try await Self.give(0..<80, scene)
            let counts = try await Self.runPartition(scene)
            expectEqual(counts.failed, 0)
            expectEqual(Self.rows("donor-records", scene).count, 80)
            expectComparison(Set(Self.rows("receipt-register", scene).map(\.entry.version)).count, >, 1)
            try await Self.expectNumbers(80, scene)
        }
    }

    @Test func anUnreadableGiftDoesNotStopTheOthersOfItsBatch() async throws {
        try await CharityScene.runWithRegister { scene in
            try await Self.give(0..<5, scene)
            let broken = try require(Self.rows("donations", scene).first)
            scene.server.backend.damage(broken.key, .bytes([0xFF]))
            try await expectEqual(Self.runPartition(scene).failed, 1)
            expectEqual(Self.receiptMails(scene), 4)
            scene.server.backend.damage(broken.key, broken.entry.content)
            try await scene.runJobs(after: .seconds(5))
            try await Self.expectNumbers(5, scene)
        }
    }

    @Test(arguments: [false, true])
    func aDeadJobReleasesItsMailsAndItsReplaySendsNoneAgain(hasCrashed: Bool) async throws {
        try await CharityScene.runWithRegister { scene in
            try await Self.give(0..<1, scene)
            try await Self.commit(Self.jobs("donation-settled", scene), scene)
            let platform = scene.server.platform
            let worker = PartitionWorker(Home.all, platform.work.workers, isTakingOver: false)
            while let job = try await Self.jobs("gifts-received", scene).first {
                if hasCrashed {
                    await worker.giveUp(job, Jobs.endedNodes)
                } else {
                    try require(await worker.postpone(job, "injected", platform.services.now))
                }
                scene.server.backend.advance(by: .seconds(1))
            }
            try await expectEqual(scene.attachedTexts("donation-receipt", to: "donor0").count, 1)
            let dead = try await scene.client.send(.get, "/v1/jobs?status=dead").json["items"][0]["id"].string
            try await expectComparison(scene.client.send(.post, "/v1/jobs/\(dead ?? "")/replay").status, <, 300)
            try await expectEqual(Self.runPartition(scene).failed, 0)
            expectEqual(Self.receiptMails(scene), 1)
            try await Self.expectNumbers(1, scene)
        }
    }

    @Test func jobsFromBeforeAnUpgradeShareBatchesWithNewOnesAndMailOnce() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.server.migrate("gift-jobs-of-level-4")
            try await Self.give(6..<9, scene)
            try await Self.runPartition(scene)
            try await Self.expectNumbers(9, scene)
            expectEqual(Self.receiptMails(scene), 9)
        }
    }

    @Test func aMailWaitsForItsNumber() async throws {
        try await CharityScene.runWithRegister { scene in
            try await Self.give(0..<2, scene)
            let earlier = try await Self.jobs("mail", scene).count
            try await Self.commit(Self.jobs("donation-settled", scene), scene)
            try await expectEqual(Self.jobs("mail", scene).count, earlier)
            try await Self.runPartition(scene)
            expectEqual(Self.receiptMails(scene), 2)
        }
    }

    @Test func aBatchFromBeforeASplitRepeatsNoJobThatTheNextWorkerHasRun() async throws {
        try await CharityScene.runWithRegister { scene in
            try await Self.give(0..<4, scene)
            for kind in ["donation-settled", "gifts-received"] {
                let batch = try await Self.jobs(kind, scene)
                await Self.commit([try require(batch.last)], scene)
                await Self.commit(batch, scene)
                expect(try await Self.jobs(kind, scene).isEmpty)
            }
            try await Self.runPartition(scene)
            try await Self.expectNumbers(4, scene)
            expectEqual(Self.receiptMails(scene), 4)
        }
    }

    @Test func aDonorWhoIsErasedWhileTheirMailIsHeldIsNeitherMailedNorNamed() async throws {
        try await CharityScene.runWithRegister { scene in
            let donors = try await Self.give(0..<2, scene)
            try await Self.commit(Self.jobs("donation-settled", scene), scene)
            try await requireComparison(scene.client.send(.delete, "/v1/users/\(donors[0].id)").status, ==, 204)
            try await expectEqual(Self.runPartition(scene).failed, 0)
            expectEqual(Self.receiptMails(scene), 1)
            let stored = (Self.rows("donor-records", scene) + Self.rows("donor-words", scene)).flatMap { row in
                if case .bytes(let value) = row.entry.content { row.key + value } else { row.key }
            }
            let text = String(decoding: stored, as: UTF8.self).lowercased()
            expectEqual(donors.map { text.contains($0.username) }, [false, true])
        }
    }

    @Test func aGiftToTwoOrganizationsIsMailedOnce() async throws {
        try await CharityScene.runWithRegister { scene in
            let donor = try await scene.client.user("berta")
            let other = try await scene.create("/v1/events", #"{"name": "Wells", "currency": "USD"}"#)
            let topUp = #"{"amount": 300, "currency": "USD", "source": "tok_ok"}"#
            try await scene.create("/v1/wallet/top-ups", topUp, as: donor)
            let gift = """
                {"allocations": [{"eventId": "\(scene.event)", "amount": 100}, {"eventId": "\(other)", "amount": 200}], \
                "currency": "USD", "source": {"type": "wallet"}}
                """
            try await scene.create("/v1/donations", gift, as: donor)
            try await Self.commit(Self.jobs("donation-settled", scene), scene)
            let jobs = try await Self.jobs("gifts-received", scene)
            try requireComparison(jobs.count, ==, 2)
            for job in jobs {
                await Self.commit([job], scene)
                try await Self.runPartition(scene, only: ["mail"])
            }
            expect(try await Self.jobs("mail", scene).isEmpty)
            expectEqual(Self.receiptMails(scene), 1)
            try await Self.expectNumbers(1, scene)
        }
    }

    @Test func anonymousGiftsOfABatchStayOutOfTheDonorRecordsAndAreMailed() async throws {
        try await CharityScene.runWithRegister { scene in
            try await Self.give(0..<2, scene)
            try await Self.give(2..<5, scene, anonymous: true)
            try await Self.runPartition(scene)
            expectEqual(Self.rows("donor-records", scene).count, 2)
            expectEqual(Self.receiptMails(scene), 5)
            try await Self.expectNumbers(2, scene)
        }
    }
}
