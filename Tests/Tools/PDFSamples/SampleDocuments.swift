import CQREncode
import Foundation
import PDF

/// Renders sample PDFs into a directory for review after a design change, and reports the cost of each.
@main
struct SampleDocuments {
    static func main() throws {
        guard CommandLine.arguments.count == 2, CommandLine.arguments[1].first != "-" else {
            print("usage: paper-samples DIRECTORY")
            exit(2)
        }
        let directory = URL(filePath: CommandLine.arguments[1])
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        for (name, document) in samples {
            let file = directory.appending(path: name + ".pdf")
            let start = ContinuousClock.now
            let printed = try document.print()
            let first = ContinuousClock.now - start
            try Data(printed.bytes).write(to: file)
            print("\(file.path): \(printed.pages) pages, \(printed.bytes.count / 1_024) KiB, first \(first.text)")
        }
        for (name, document) in samples.prefix(3) { try measure(name, document) }
    }

    /// Measures with fonts already loaded, as on a running server.
    private static func measure(_ name: String, _ document: Document) throws {
        let count = 500
        var times: [Duration] = []
        let before = residentKilobytes
        for _ in 0..<count {
            let start = ContinuousClock.now
            _ = try document.print()
            times.append(ContinuousClock.now - start)
        }
        times.sort()
        let growth = residentKilobytes - before
        print(
            "\(count) × \(name): median \(times[count / 2].text), 99 % below \(times[count * 99 / 100].text), "
                + "memory \(residentKilobytes / 1_024) MiB, \(growth) KiB more than before"
        )
    }

    private static var residentKilobytes: Int {
        let status = try? String(contentsOf: URL(filePath: "/proc/self/status"), encoding: .utf8)
        let line = status?.split(separator: "\n").first { $0.hasPrefix("VmRSS:") }
        return line?.split(separator: " ").dropFirst().first.flatMap { Int($0) } ?? 0
    }

    // MARK: Samples

    private static var samples: [(name: String, document: Document)] {
        [
            ("receipt", receipt().document(in: .english, .letter)),
            ("receipt-returned", receipt(returned: 2_500, source: .card).document(in: .german)),
            ("ticket", TicketDocument.document([ticket, ticket], in: .english)), ("scripts", scripts), ("list", list),
        ]
    }

    private static func dollars(_ cents: Int64) -> Amount { Amount(cents, decimals: 2, currency: "USD") }

    private static func receipt(returned: Int64 = 0, source: GiftReceipt.Source = .wallet) -> GiftReceipt {
        GiftReceipt(
            letterhead: .init(name: "Gala", site: "https://gala.example"),
            number: "7288104420917248",
            donor: "Ada Example",
            givenAt: 1_811_160_300_000,
            source: source,
            total: dollars(6_000),
            returned: dollars(returned),
            shares: [
                .init(
                    cause: "Roofs before the rain",
                    organization: "River Homes",
                    transaction: "7288104420917249",
                    amount: dollars(3_500)
                ),
                .init(
                    cause: "A reading room",
                    organization: "Open Books",
                    transaction: "7288104420917250",
                    amount: dollars(2_500)
                ),
            ]
        )
    }

    /// A receipt with names in many scripts.
    private static var scripts: Document {
        var receipt = receipt()
        receipt.donor = "أمل"
        receipt.shares = [
            "مدرسة الحديقة (2027)", "בית ספר 12", "学校の庭, 学校花园, 학교 정원", "हिन्दी विद्यालय, ภาษาไทย, தமிழ்", "Tiếng Việt 🎉",
            String(repeating: "Donaudampfschiff", count: 8),
        ].map { .init(cause: $0, organization: $0, transaction: "7288104420917249", amount: dollars(1_000)) }
        return receipt.document(in: .english)
    }

    private static var ticket: TicketDocument {
        TicketDocument(
            letterhead: .init(name: "Gala", site: "https://gala.example"),
            number: "7288104420917251",
            event: "A long table in the garden",
            organization: "River Homes",
            starts: 1_812_819_600_000,
            ends: 1_812_834_000_000,
            timeZone: "Europe/Berlin",
            place: "The old nursery, 4 Mill Lane",
            type: "Place at the table",
            price: dollars(1_200),
            holder: "Ada Example",
            madeAt: 1_811_160_300_000,
            code: .valid(pattern(String(repeating: "Gala", count: 28)))
        )
    }

    private static func pattern(_ text: String) -> SquarePattern {
        let bytes = Array(text.utf8)
        guard let code = QRcode_encodeData(Int32(bytes.count), bytes, 0, QR_ECLEVEL_M) else {
            fatalError("libqrencode has no memory")
        }
        defer { QRcode_free(code) }
        let width = Int(code.pointee.width)
        let squares = UnsafeBufferPointer(start: code.pointee.data, count: width * width)
        return SquarePattern(squares.map { $0 & 1 == 1 }, rowLength: width)
    }

    /// A report of the maximum length.
    private static var list: Document {
        let rows = (1...10_000).map { number in
            DocumentTable.Row([
                .text("Gift \(number)"), .text("Ada Example"), .text("12 June 2027"), .figure("\(number * 37)"),
                .amount(dollars(Int64(number) * 1_250)),
            ])
        }
        let columns: [DocumentTable.Column] = [
            .init("Name"), .init("Donor"), .init("Day"), .init("Number", .figure), .init("Amount", .amount),
        ]
        let table = DocumentTable(columns, rows, language: .english, isDense: true)
        return Document(
            title: "Gifts of June",
            language: .english,
            author: "Gala",
            madeAt: 1_812_819_600_000,
            foot: "River Homes",
            parts: [[.title("Gifts of June"), .space(20), .table(table)]]
        )
    }
}

extension Duration {
    fileprivate var text: String {
        formatted(.units(allowed: [.seconds, .milliseconds], fractionalPart: .show(length: 1)))
    }
}
