import Foundation
import HTTPTypes
import TestAssertions
import TestTier
import Testing

@testable import APITestSupport

@Suite struct CharityYearTests {
    /// `YEAR_SEEDS=50` runs more years.
    private static let years = ProcessInfo.processInfo.environment["YEAR_SEEDS"].flatMap { UInt64($0) }
    private static let seeds = 1...(years ?? TestTier.choose(short: 1, long: 2))

    /// Twelve months from March, so that they span two tax years.
    @Test(.serialized, arguments: seeds) func everyFigureAgreesWithTheModel(seed: UInt64) async throws {
        try await TreasurerScene.run { scene in
            let year = try await CharityYear(scene, seed: seed)
            for month in 0..<12 {
                try await year.run(month: month)
                guard month % 4 == 3 else { continue }
                try await year.compareGifts()
                try await year.compareDonors()
                try await year.compareTotals()
                try await year.compareGiftTables()
                try await year.compareDefaultReports()
                try await year.compareExamples()
                try await year.compareBooks()
                try await year.compareDocuments()
            }
            try await year.compareMonthsWithTheYear()
            expectEqual(year.performed, Set(CharityYear.Action.allCases))
            try await expectEqual(scene.client.send(.get, "/v1/jobs?status=dead").json["items"].array, [])
        }
    }
}
