import Domain
import DomainHarness
import HTTPTypes
import KVStore
import MailParsing
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct CorrectionMailTests {
    private func subjects(to name: String, _ world: CharityScene) async throws -> [String] {
        try await world.mails("receipt-cancelled", to: name).map { $0.value("Subject") ?? "" }
    }

    @Test func oneCorrectionSendsOneMailForTheReceiptAndTheStatement() async throws {
        try await CharityScene.runWithRegister { world in
            let gift = try await world.recordCheque(700, mailed: true).gift
            try await world.mailStatements()
            for amount in [800, 900] {
                try await world.create(world.uri + "/offline-payments/\(gift)/correct", #"{"amount": \#(amount)}"#)
                try await world.runJobs(after: .seconds(2))
            }
            try await expectEqual(subjects(to: "grace", world).map { $0.hasPrefix("Correction of") }, [true, true])
            try await expectEqual(world.mails("receipt-cancelled", to: "grace").map(\.attachedFiles.count), [4, 4])
        }
    }

    @Test func aChargebackMailsTheCorrectedReceipt() async throws {
        try await GiftAidScene.run { scene, world in
            try await scene.give(4_000, as: scene.confirmedUser())
            try await world.runJobs()
            let now = Int64(world.server.backend.estimatedNow.milliseconds)
            let charge = try require(scene.sandbox.charges(at: now).first)
            let dispute = try require(scene.sandbox.dispute(charge.id, amount: 1_500, at: now))
            try await world.server.platform.disputes.heard(ofDispute: dispute)
            try await expectEqual(subjects(to: "berta", world).map { $0.hasSuffix("is corrected") }, [true])
        }
    }
}
