import Domain
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import APIGiving
@testable import APITestSupport
@testable import DomainCore

@Suite struct CausePageCostTests {
    /// Returns the fewest of several requests, because some also refresh the caches of the frame.
    private func snapshots(of path: String, _ browser: Browser) async throws -> Int {
        var fewest = Int.max
        for _ in 0..<6 {
            let count = NIOLockedValueBox(0)
            let note: @Sendable () async -> Void = { count.withLockedValue { $0 += 1 } }
            let page = try await ModelBackend.$beforeTimestamp.withValue(note) { try await browser.open(path) }
            expectEqual(page.status, 200)
            fewest = min(fewest, count.withLockedValue { $0 })
        }
        return fewest
    }

    @Test func aCauseTakesOneSnapshotAndASignedInVisitorOneMore() async throws {
        try await CheckoutScene.run { scene in
            let browser = Browser(scene.client.client)
            let path = "/causes/\(scene.event)?amount=5"
            try await expectEqual(snapshots(of: path, browser), 1)
            _ = try await browser.send(
                browser.open("/sign-in").form(),
                ["username": scene.payer.username, "password": scene.payer.password]
            )
            try await expectEqual(snapshots(of: path, browser), 2)
        }
    }

    @Test func feesDoNotMakeTheListReadMoreDonationsThanItUses() async throws {
        try await CheckoutScene.run { scene in
            for index in 0..<2 * DonorThanks.giftsRead {
                _ = try await scene.give(1_000, CheckoutScene.card("tok_ok"), key: "\(index)")
                try await scene.runJobs(after: .seconds(1))
            }
            let trips = try await scene.server.backend.trips {
                _ = try await Browser(scene.client.client).open("/causes/\(scene.event)")
            }
            var donations = 0
            var scans = 0
            for trip in trips {
                switch trip {
                case .read(let keys): donations += keys.count { (try? KeyReader($0).table) == .donations }
                case .scan(_, let keys): scans += keys.contains { (try? KeyReader($0).table) == .entries } ? 1 : 0
                case .commit: break
                }
            }
            expectEqual(donations, DonorThanks.giftsRead)
            expectEqual(scans, 2)
        }
    }
}
