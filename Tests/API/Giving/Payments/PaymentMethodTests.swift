import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// Payments on the gateway's page without a card.
@Suite struct PaymentMethodTests {
    private static func pay(_ begun: APIResponse, with method: String, _ scene: CheckoutScene) async throws {
        let url = try require(begun.json["nextAction"]["url"].string, "\(begun.text)")
        scene.world.pay(session: url, method: method, at: scene.now)
        try await scene.runJobs(after: .seconds(10), steps: 2)
    }

    @Test(arguments: [("paypal", "PayPal"), ("ideal", "iDEAL"), ("card", "Card")])
    func aGiftNamesItsMethod(method: String, title: String) async throws {
        try await CheckoutScene.run { scene in
            let browser = Browser(scene.client.client)
            try await browser.signUp("ada")
            _ = try await browser.send(
                browser.open("/causes/\(scene.event)").form(),
                ["amount": "40", "source": "card"]
            )
            scene.world.pay(session: try require(scene.sessions.first).id, method: method, at: scene.now)
            try await scene.runJobs(after: .seconds(10), steps: 2)

            let list = try await browser.open("/me/gifts")
            expectContains(list.text.lowercased(), ", \(title.lowercased())", "\(list.text)")
            let path = try require(list.html.firstMatch(of: #/href="([^"]*/receipt)"/#)?.1)
            let receipt = try await browser.open(String(path)).text
            expectContains(receipt, "Paid with \(title)")

            let books = "/v1/organizations/\(scene.organizer.id)"
            let gift = try await scene.client.send(.get, books + "/gifts", as: scene.organizer).json["items"].array?
                .first
            expectEqual(gift?["method"].string, "card")
            expectEqual(gift?["gatewayMethod"].string, title == "Card" ? nil : method)
            for file in ["/gifts.csv", "/books.csv"] {
                let text = try await scene.client.send(.get, books + file, as: scene.organizer).text
                expectContains(text, ",\(title.lowercased()),")
            }
        }
    }

    @Test func ticketsKeepTheirMethodForTheBooks() async throws {
        try await CheckoutScene.run { scene in
            let source = #"{"source": \#(CheckoutScene.checkout)}"#
            try await Self.pay(scene.post(scene.hold() + "/payment", source), with: "ideal", scene)
            try await expectEqual(scene.payments().map { $0["gatewayMethod"].string }, ["ideal"])
            let path = "/v1/organizations/\(scene.organizer.id)/books.csv"
            let text = try await scene.client.send(.get, path, as: scene.organizer).text
            expectContains(text, ",ideal,")
        }
    }
}
