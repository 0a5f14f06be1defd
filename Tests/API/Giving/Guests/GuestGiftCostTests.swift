import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

/// Each number is the partitions of one commit. A commit in one partition is one log entry.
@Suite struct GuestGiftCostTests {
    /// Returns the commits of a gift, in order.
    private static func give(as address: String, _ scene: GuestScene) async throws -> [[Int]] {
        let model = scene.server.backend
        let browser = Browser(scene.client.client)
        let calls = scene.world.calls.count
        let form = try await model.commitSpans {
            let typed = ["name": "Vera Verity", "email": address, "amount": "3"]
            _ = try await browser.send(browser.open("/causes/\(scene.event)").form(), typed)
        }
        let payment = try await model.commitSpans {
            let thanks = try await scene.payByCard(browser)
            expectContains(thanks.text, "Your $3 has arrived")
        }
        let workers = await scene.server.workers { _, isCall in !isCall }
        let records = try await model.commitSpans { try await workers.drain() }
        let mail = try await model.commitSpans {
            // A poll that the settlement had not cancelled would be due by then.
            model.advance(by: .seconds(61))
            let mails = try await scene.mails(to: address)
            expectEqual(mails.count, 1)
            expectAll(mails) { $0.contains("application/pdf") }
        }
        expectEqual(scene.world.calls.dropFirst(calls), [.checkout, .settlement])
        return [form, payment, records, mail]
    }

    @Test(arguments: [1, 16])
    func aNewGuestsGiftIsEightCommitsFromFormToMail(partitions: Int) async throws {
        try await GuestScene.run { scene in
            scene.server.backend.divide(into: partitions)
            // The first gift also stores the ledger's id and mode.
            _ = try await Self.give(as: "first@example.org", scene)
            let steps = try await Self.give(as: GuestScene.address, scene)
            // A guest's id is random, so their partition may also be that of their address or of the charity.
            let limits = [
                [2, 1, 1],  // the guest, the payment, its session
                [1],  // the settlement
                [3, 3],  // the notification; the donor record with the receipt's number
                [1, 1],  // the mail's claim and result
            ]
            expectEqual(steps.map(\.count), limits.map(\.count), "\(steps)")
            expectAll(zip(steps.joined(), limits.joined()), "\(steps)") { $0 <= min($1, partitions) }
        }
    }
}
