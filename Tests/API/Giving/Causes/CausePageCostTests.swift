import ModelStore
import NIOConcurrencyHelpers
import Testing

@testable import APITestSupport

@Suite struct CausePageCostTests {
    /// Returns the fewest of several requests, because some also refresh the caches of the frame.
    private func snapshots(of path: String, _ browser: Browser) async throws -> Int {
        var fewest = Int.max
        for _ in 0..<6 {
            let count = NIOLockedValueBox(0)
            let note: @Sendable () async -> Void = { count.withLockedValue { $0 += 1 } }
            let page = try await ModelBackend.$beforeTimestamp.withValue(note) { try await browser.open(path) }
            #expect(page.status == 200)
            fewest = min(fewest, count.withLockedValue { $0 })
        }
        return fewest
    }

    @Test func aCauseTakesOneSnapshotAndASignedInVisitorTwoMore() async throws {
        try await CheckoutScene.run { scene in
            // With a query, the page is never shared.
            let (browser, path) = (Browser(scene.client.client), "/causes/\(scene.event)?amount=5")
            #expect(try await snapshots(of: path, browser) == 1)
            _ = try await browser.send(
                browser.open("/sign-in").form(),
                ["username": scene.payer.username, "password": scene.payer.password]
            )
            #expect(try await snapshots(of: path, browser) == 3)
        }
    }
}
