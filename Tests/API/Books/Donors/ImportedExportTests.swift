import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct ImportedExportTests {
    struct Sample: Sendable, CustomTestStringConvertible {
        let file: String
        var currency = "USD"
        /// The answer to the questions about columns and notation, if the file raises any.
        var answer: String?
        /// The unknown values that are gifts. Nil if the file must have no unknown value.
        var ticks: [String]?
        /// The gifts, in the order of their dates.
        let gifts: [NetGift]

        var testDescription: String { file }
    }

    private static let samples = [
        Sample(
            file: "paypal-activity.csv",
            gifts: [
                NetGift(donor: "Ada Alder", amount: 5_000), NetGift(donor: "Ben Birch", amount: 1_000),
                NetGift(donor: "Finn Fir", amount: 2_500),
            ]
        ),
        Sample(
            file: "stripe-payments.csv",
            gifts: [
                NetGift(donor: "Ada Alder", amount: 5_000), NetGift(donor: "Ben Birch", amount: 4_000),
                NetGift(donor: "Ida Ivy", amount: 100_000),
            ]
        ),
        Sample(
            file: "donorbox.csv",
            gifts: [
                NetGift(donor: "Ada Alder", amount: 5_000), NetGift(donor: "Ben Birch", amount: 30_000),
                NetGift(donor: "Sample Tools Ltd", amount: 100_000),
            ]
        ),
        Sample(
            file: "civicrm.csv",
            gifts: [NetGift(donor: "Ada Alder", amount: 5_000), NetGift(donor: "Sample Tools Ltd", amount: 100_000)]
        ),
        Sample(
            file: "zeffy.csv",
            gifts: [
                NetGift(donor: "Ada Alder", amount: 5_000), NetGift(donor: "Ben Birch", amount: 4_000),
                NetGift(donor: "Eva Elm", amount: 2_000),
            ]
        ),
        Sample(
            file: "zeffy.xlsx",
            gifts: [
                NetGift(donor: "Ada Alder", amount: 5_000), NetGift(donor: "Ben Birch", amount: 4_000),
                NetGift(donor: "Eva Elm", amount: 2_000),
            ]
        ),
        Sample(
            file: "justgiving.csv",
            currency: "GBP",
            gifts: [
                NetGift(donor: "Ada Alder", amount: 5_000), NetGift(donor: nil, amount: 1_000),
                NetGift(donor: nil, amount: 2_000),
            ]
        ),
        Sample(file: "eventbrite.csv", currency: "GBP", gifts: [NetGift(donor: "Ada Alder", amount: 5_000)]),
        Sample(file: "bank-us-unsigned.csv", gifts: [NetGift(donor: nil, amount: 5_000)]),
        Sample(
            file: "sparkasse.csv",
            currency: "EUR",
            answer: #"{"dateOrder": "day-month-year", "encoding": "windows-1252"}"#,
            ticks: ["GUTSCHR.", "Money that went out"],
            gifts: [NetGift(donor: "Ada Erle", amount: 5_000), NetGift(donor: "Jürgen Birke", amount: 125_000)]
        ),
        Sample(
            file: "helloasso.csv",
            currency: "EUR",
            ticks: ["Hors Ligne"],
            gifts: [
                NetGift(donor: "Ada Aulne", amount: 5_000), NetGift(donor: "Ben Bouleau", amount: 500),
                NetGift(donor: "Gia Ajonc", amount: 2_000),
            ]
        ),
        Sample(
            file: "ing-nl.csv",
            currency: "EUR",
            ticks: ["OV", "Overschrijving"],
            gifts: [NetGift(donor: "A. Els", amount: 5_000), NetGift(donor: "B. Berk", amount: 2_500)]
        ),
        Sample(
            file: "venmo.csv",
            ticks: [],
            gifts: [NetGift(donor: "Ada Alder", amount: 5_000), NetGift(donor: "Ben Birch", amount: 100_000)]
        ),
        Sample(
            file: "revolut.csv",
            currency: "EUR",
            answer: #"{"columns": {"date": 2, "note": 4, "amount": 5, "currency": 7}}"#,
            ticks: ["TOPUP", "TRANSFER"],
            gifts: [NetGift(donor: nil, amount: 5_000), NetGift(donor: nil, amount: 2_500)]
        ),
    ]

    @Test(arguments: samples)
    func anExportGivesItsGiftsOrAQuestion(sample: Sample) async throws {
        try await DonorScene.run { scene in
            let cause = try await scene.causeInNewYork(currency: sample.currency)
            // The second file has another digest, and must change nothing.
            for end: [UInt8] in [[], [10]] {
                var preview = try await scene.upload(DonorScene.sampleExport(sample.file) + end, to: cause)
                // The answers about a bank's first file apply to its later files.
                let isRemembered = preview.json["bank"] == .bool(true)
                if let answer = sample.answer {
                    expect(isRemembered || preview.json["questions"] != .array([]))
                    preview = try await scene.correctImport(preview, answer)
                }
                if let ticks = sample.ticks, !isRemembered {
                    expectEqual(preview.json["questions"].array?.map { $0["member"].string }, ["values"])
                    preview = try await scene.answerImport(preview, ticking: ticks)
                }
                try await expectEqual(scene.finish(preview)["progress"]["updated"].int, 0)
                let gifts = try await scene.items("/gifts").reversed().map(\.netGift)
                expectEqual(gifts, sample.gifts)
                try await expectEqual(scene.offline(of: cause), preview.json["sum"]["amount"].int.map { Int64($0) })
            }
        }
    }

    @Test(arguments: [
        ("paypal-activity.csv", "USD", [#"1 Sample Street\nSampleton 01234"#, "PP0013"]),
        ("stripe-payments.csv", "USD", ["ch_sample9", #""date":"2025-12-31""#, #"9 Sample Street\nSampleton 01234"#]),
        ("donorbox.csv", "USD", ["ben@example.org", #"2 Sample Street\nSampleton MA 01234\nUS"#]),
        ("civicrm.csv", "USD", [#""method":"cheque""#, #""reference":"108""#, #"9 Works Road\nSampleton 01234"#]),
        ("justgiving.csv", "GBP", [#""reference":"88001""#, #""allowContact":true"#]),
    ])
    func detailsAreKept(file: String, currency: String, details: [String]) async throws {
        try await DonorScene.run { scene in
            let cause = try await scene.causeInNewYork(currency: currency)
            try await scene.finish(scene.upload(DonorScene.sampleExport(file), to: cause))
            let gifts = try await scene.get(scene.root + "/gifts").text
            for detail in details { expectContains(gifts, detail) }
            for path in ["", "/donations"] {
                expect(try await !scene.get("/v1/events/\(cause)\(path)").text.contains("Birch"))
            }
        }
    }
}
