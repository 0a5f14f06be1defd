import Domain
import DomainHarness
import HTTPTypes
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct CheckoutBudgetTests {
    private static func refresh(of page: Browser.Window) -> String {
        page.headers.first { $0.name.canonicalName == "refresh" }?.value ?? ""
    }

    @Test func aGuestWaitsOnAPageThatSaysSoAndIsThankedAfterTwoCalls() async throws {
        try await CheckoutScene.run { scene in
            scene.world.callInterval = .seconds(4)
            _ = try await scene.give(500)
            let browser = Browser(scene.client.client)
            let before = scene.world.calls.count
            let typed = ["name": "Vera Verity", "email": "vera@example.org", "amount": "3"]
            let waiting = try await browser.send(browser.open("/causes/\(scene.event)").form(), typed)
            expectEqual(waiting.status, 200, "\(waiting.text)")
            expectContains(waiting.text, "You are in the queue to pay")
            expectContains(waiting.text, "Your turn is in about 9 seconds")
            expectEqual(Self.refresh(of: waiting), "9")
            expect(try await browser.open(waiting.address).text.contains("You are in the queue to pay"))
            scene.server.backend.advance(by: .seconds(9))
            for _ in 0..<2 { expectPrefix(Self.refresh(of: try await browser.open(waiting.address)), "0; url=") }
            let session = try require(scene.sessions.last)
            scene.world.pay(session: session.id, at: scene.now)
            try await expectEqual(scene.callBack(session), 200)
            expect(try await browser.open(waiting.address).text.contains("Your $3 has arrived"))
            expectEqual(scene.world.calls.dropFirst(before), [.checkout, .settlement])
        }
    }

    @Test func aTicketHoldAsksBeforeItEnds() async throws {
        try await CheckoutScene.run { scene in
            await scene.server.platform.payments.recordValidCallback()
            let path = try await scene.hold()
            let begun = try await scene.post(path + "/payment", #"{"source": \#(CheckoutScene.checkout)}"#)
            // The regular poll after this one is due when the hold has ended, and the callback is lost.
            try await scene.runJobs(after: .seconds(25 * 60 - 20))
            try scene.pay(begun)
            let before = scene.world.calls.count
            // Two seconds before the end. Afterwards, a late payment would get its places only if they were still free.
            try await scene.runJobs(after: .seconds(18), steps: 9)
            // Reading the reservation would ask the gateway too.
            expectEqual(scene.world.calls.count, before + 1)
            try await expectEqual(scene.get(path)["tickets"].array?.count, 1)
        }
    }
}
