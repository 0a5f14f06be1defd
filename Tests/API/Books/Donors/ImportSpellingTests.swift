import TestAssertions
import Testing

@testable import APITestSupport
@testable import DomainImports

/// The sample files, as other programs would save them.
@Suite struct ImportSpellingTests {
    private static let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")

    private static func variants(_ text: String) -> [[UInt8]] {
        let rows = text.split(whereSeparator: \.isNewline).map {
            $0.split(separator: text.contains(";") ? ";" : ",", omittingEmptySubsequences: false).map(String.init)
        }
        func saved(_ separator: String, _ date: (_ year: String, _ month: String, _ day: String) -> String) -> String {
            let lines = rows.map { cells in
                cells.map { cell in
                    let parts = cell.split(whereSeparator: ".-".contains).map(String.init)
                    guard parts.count == 3, parts.allSatisfy({ Int($0) != nil }) else {
                        return cell.contains(separator) ? "\"\(cell)\"" : cell
                    }
                    return parts[0].count == 4 ? date(parts[0], parts[1], parts[2]) : date(parts[2], parts[1], parts[0])
                }.joined(separator: separator)
            }
            return lines.joined(separator: "\r\n") + "\r\n"
        }
        return [
            Array(("\u{FEFF}" + saved(",") { "\($1)/\($2)/\($0)" }).utf8),
            Array(saved("|") { "\($0)\($1)\($2)" }.utf8),
            LegacyEncoding.western.encode(saved(";") { "\($2).\($1).\($0)" }),
            LegacyEncoding.centralEuropean.encode(saved(";") { "\($2). \(Int($1) ?? 0). \($0)" }),
            ("\u{FEFF}" + saved("\t") { "\($2) \(months[(Int($1) ?? 1) - 1]) \($0)" }).utf16.flatMap {
                [UInt8($0 & 0xFF), UInt8($0 >> 8)]
            },
        ]
    }

    @Test(arguments: ["bank-own-name", "standing-orders-january", "standing-orders-february", "two-funds"])
    func otherSeparatorsEncodingsAndDatesGiveTheSameGifts(sample: String) async throws {
        try await DonorScene.run { scene in
            try await scene.runJobs(after: .seconds(2 * 365 * 86_400))
            func gifts(_ file: [UInt8]) async throws -> [String] {
                var preview = try await scene.upload(file)
                if preview.json["questions"].array?.first?["member"].string == "encoding" {
                    preview = try await scene.correctImport(preview, #"{"encoding": "windows-1252"}"#)
                }
                if sample == "bank-own-name" {
                    preview = try await scene.correctImport(
                        preview,
                        #"{"columns": {"date": 0, "name": 2, "amount": 3}}"#
                    )
                }
                try await scene.finish(preview)
                let found = try await scene.items("/gifts").map {
                    "\($0["donor"]["name"]) \($0["amount"]) \($0["date"]) \($0["reference"])"
                }
                try await scene.finish(preview, "undo")
                return found
            }
            let file = try DonorScene.sampleExport(sample + ".csv")
            let expected = try await gifts(file)
            expect(!expected.isEmpty)
            for variant in Self.variants(String(decoding: file, as: UTF8.self)) {
                try await expectEqual(gifts(variant), expected)
            }
        }
    }

    @Test func moneyInAColumnForDebitsIsNoError() async throws {
        try await DonorScene.run { scene in
            for columns in ["Paid in,Paid out", "Haben,Soll", "Deposits,Withdrawals"] {
                let rows = "2024-01-15,Ada,5.00,\n2024-01-16,Gas Ltd,,7.00\n2024-01-17,Rent Ltd,0.00,-9.00"
                let preview = try await scene.upload("Date,Name,\(columns)\n\(rows)".utf8).json
                expectEqual(["rows", "errorCount", "leftOut"].map { preview[$0].int }, [1, 0, 2], "\(columns)")
            }
        }
    }
}
