import Domain
import Foundation
import NIOConcurrencyHelpers
import TestAssertions
import TestTier
import Testing

@testable import APISiteServices
@testable import APITestSupport

@Suite struct SeriesModelTests {
    private static let variable = "SERIES_SEEDS"

    @Test func pagesAndCalendarsAgreeWithTheModel() async throws {
        let missing = NIOLockedValueBox(Set(SeriesRun.Step.allCases))
        for seed in TestTier.seeds(Self.variable, short: "1,2", long: "1..100") {
            let site = try await Self.siteWithoutMailLimits()
            try await site.test { client in
                let run = try await SeriesRun(site, client, seed: seed)
                do {
                    try await run.run()
                } catch {
                    Issue.record("\(Self.variable)=\(seed): \(error)\n\(run.log.joined(separator: "\n"))")
                }
                missing.withLockedValue { $0.subtract(run.taken) }
            }
        }
        guard ProcessInfo.processInfo.environment[Self.variable] == nil else { return }
        expectEqual(missing.withLockedValue { $0 }, [], "no seed takes these steps")
    }

    /// A delayed mail would leave a calendar behind the model.
    private static func siteWithoutMailLimits() async throws -> MailScene {
        var policy = SecurityPolicy()
        policy.unconfirmedPerDay = 10_000
        let site = try await MailScene(policy)
        for quota in [Setting.unconfirmedMailQuota, .mailsPerRecipient] { site.senderSettings.set(quota, to: 10_000) }
        return site
    }
}
