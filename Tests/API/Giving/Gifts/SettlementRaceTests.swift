import DomainHarness
import HTTPTypes
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct SettlementRaceTests {
    enum Purchase: CaseIterable {
        case gift, topUp, tickets

        var thanks: String {
            switch self {
            case .gift: "has arrived"
            case .topUp: "is in your wallet"
            case .tickets: "You have one ticket"
            }
        }

        /// Opens a checkout, and returns the path of its status page.
        func begin(_ scene: CheckoutScene) async throws -> String {
            let source = #""source": \#(CheckoutScene.checkout)"#
            switch self {
            case .gift: return "/me/gifts/" + (try await scene.give(500).json["id"].string ?? "")
            case .topUp:
                let made = try await scene.post(
                    "/v1/wallet/top-ups",
                    #"{"amount": 500, "currency": "USD", \#(source)}"#
                )
                return "/me/wallet/top-ups/" + (made.json["id"].string ?? "")
            case .tickets:
                let held = try await scene.hold()
                _ = try await scene.post(held + "/payment", "{\(source)}")
                return String(held.dropFirst("/v1".count))
            }
        }
    }

    /// Settles the payment before the page's first snapshot, then before its second, and so on.
    @Test(arguments: Purchase.allCases)
    func aPageThatLoadsDuringSettlementThanksOrReloads(purchase: Purchase) async throws {
        for moment in 1... {
            let snapshots = NIOLockedValueBox(0)
            try await CheckoutScene.run { scene in
                let browser = Browser(scene.client.client)
                let login = ["username": scene.payer.username, "password": scene.payer.password]
                _ = try await browser.send(browser.open("/sign-in").form(), login)
                let path = try await purchase.begin(scene)
                let session = try require(scene.sessions.last)
                let settle: @Sendable () async -> Void = {
                    let count = snapshots.withLockedValue { count in
                        count += 1
                        return count
                    }
                    guard count == moment else { return }
                    scene.world.pay(session: session.id, at: scene.now)
                    let status = try? await scene.callBack(session)
                    expect((200..<300).contains(status ?? 0), "\(status ?? 0)")
                }
                let page = try await ModelBackend.$beforeTimestamp.withValue(settle) { try await browser.open(path) }
                let reloads = page.headers.contains { $0.name.canonicalName == "refresh" }
                let waits = reloads && page.html.contains("this page updates itself")
                expect(page.html.contains(purchase.thanks) || waits, "\(moment): \(page.text)")
            }
            guard snapshots.withLockedValue({ $0 }) < moment else { continue }
            expectComparison(moment, >, 2)
            return
        }
    }
}
