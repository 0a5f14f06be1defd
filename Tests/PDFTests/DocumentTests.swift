import FoundationEssentials
import Glibc
import NIOPosix
import TestAssertions
import Testing

@testable import PDF

@Suite struct DocumentTests {
    private static func table(rows: Int) -> DocumentTable {
        let entries = (1...rows).map { number in
            DocumentTable.Row([
                .text("Row \(number) of many"), .figure("\(number)"),
                .amount(Amount(Int64(number) * 100, decimals: 2, currency: "USD")),
            ])
        }
        let sum = DocumentTable.Row([.text("Sum"), .empty, .amount(Amount(0, decimals: 2, currency: "USD"))], .sum)
        return DocumentTable(
            [.init("Name"), .init("Number", .figure), .init("Amount", .amount)],
            entries + [sum],
            language: .english
        )
    }

    private static func document(_ blocks: [Block], language: DocumentLanguage = .english) -> Document {
        Document(title: "Gifts of أمل", language: language, author: "Gala", madeAt: 1_812_819_600_000, parts: [blocks])
    }

    @Test func theSameDocumentHasTheSameBytes() throws {
        let document = Self.document([.title("Gifts"), .paragraph("أمل 学校 🎉"), .table(Self.table(rows: 40))])
        let first = try document.print()
        try expectEqual(document.print().bytes, first.bytes)
        expectEmpty(first.missing, "`make packages` installs fonts")
    }

    @Test func aDocumentHasMetadata() throws {
        let printed = try Self.document([.paragraph("Text")], language: .german).print()
        try Reader.read(printed.bytes) { reader in
            let properties = try reader.properties()
            expect(properties.contains(/Title: +Gifts of أمل/), "\(properties)")
            expect(properties.contains(/CreationDate: +Sat Jun 12 17:00:00 2027/), "\(properties)")
            expect(properties.contains(/Tagged: +yes/), "\(properties)")
        }
        expectContains(String(decoding: printed.bytes, as: UTF8.self), "/Lang (de)")
    }

    /// One more row each time, so that the page break falls at every position.
    @Test(arguments: 20...50)
    func tablesContinueOnTheNextPage(rows: Int) throws {
        let printed = try Self.document([.heading("Gifts"), .table(Self.table(rows: rows))]).print()
        try Reader.read(printed.bytes) { reader in
            let pages = try reader.text().split(separator: "\u{C}")
            expectEqual(pages.count, printed.pages)
            expectComparison(printed.pages, >, 0)
            for page in pages { expectContains(page, "Number", "each page has the table's head") }
            let text = pages.joined()
            for number in 1...rows { expectContains(text, "Row \(number) of many") }
            let last = try require(pages.last)
            expectContains(last, "Sum", "a sum is never alone on a page")
            expectContains(last, "Row \(rows) of many", "a sum is never alone on a page")
        }
    }

    @Test func contentTallerThanAPageIsSplit() throws {
        let words = (1...4_000).map { "w\($0)" }
        let long = words.joined(separator: " ")
        let row = DocumentTable.Row([.text("\(long)"), .text("short")])
        let table = DocumentTable([.init("A"), .init("B")], [row, row], language: .english)
        for blocks in [[Block.paragraph("\(long)")], [.table(table)]] {
            let printed = try Self.document([.title("Long")] + blocks).print()
            expectComparison(printed.pages, >, 3)
            try Reader.read(printed.bytes) { reader in
                let found = Set(try reader.text().split(whereSeparator: \.isWhitespace).map(String.init))
                expectEqual(Set(words).subtracting(found), [])
            }
        }
    }

    @Test func textMayStartWithAnEmoji() throws {
        let part = [Block.heading("🎉 Gala"), .paragraph("🎟️")]
        let document = Document(title: "A", language: .english, author: "Gala", madeAt: 0, parts: [part, part])
        try expectEqual(document.print().pages, 2)
    }

    /// A hundred columns do not fit on a sheet; still nothing may be lost beyond its edge.
    @Test func figuresWrapIfTheyDoNotFit() throws {
        let amount = DocumentTable.Cell.amount(Amount(123_456_789, decimals: 2, currency: "USD"))
        let columns = (0..<12).map { _ in DocumentTable.Column("Sum", .amount) }
        let rows = [DocumentTable.Row(columns.map { _ in amount })]
        let printed = try Self.document([.table(DocumentTable(columns, rows, language: .english))]).print()
        try Reader.read(printed.bytes) { reader in
            let digits = try reader.text().filter { $0.isNumber }
            expectEqual(digits.count, 12 * 9)
        }
    }
}

@Suite struct DocumentRendererTests {
    private static let document = Document(
        title: "A",
        language: .english,
        author: "Gala",
        madeAt: 0,
        parts: [[.title("Title"), .paragraph("Some words, 学校, أمل.")]]
    )

    @Test func concurrentCallersGetIdenticalOutput() async throws {
        let renderer = DocumentRenderer(waitingLimit: 100)
        let expected = try Self.document.print().bytes
        try await withThrowingTaskGroup(of: [UInt8].self) { group in
            for _ in 0..<100 { group.addTask { try await renderer.print(Self.document).bytes } }
            for try await bytes in group { expectEqual(bytes, expected) }
        }
        try await renderer.shutDown()
    }

    @Test func attachmentsAreRenderedAtLowPriority() async throws {
        try await expectEqual(DocumentRenderer.mail.print(Self.document).bytes, Self.document.print().bytes)
        let threads = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/task").filter { thread in
            (try? String(contentsOfFile: "/proc/self/task/\(thread)/comm", encoding: .utf8)) == "mail-pdf\n"
        }
        let thread = try require(threads.first.flatMap { id_t($0) })
        expectComparison(getpriority(Int32(PRIO_PROCESS.rawValue), thread), >=, 10)
    }

    @Test func aFullQueueRejectsImmediately() async throws {
        let renderer = DocumentRenderer(waitingLimit: 0)
        await expectThrows(RenderError.busy) { try await renderer.print(Self.document) }
        try await renderer.shutDown()
    }

    /// Without the lock in `Fonts`, this nearly always crashes.
    @Test func renderingIsThreadSafe() async throws {
        let texts = ["Words", "学校", "أمل", "🎉", "Ωμέγα", "שלום", "हिन्दी", "ไทย", "한국어", "தமிழ்", "বাংলা", "አማርኛ"]
        let documents = texts.indices.map { first in
            let blocks = (0..<3).map { Block.heading("\(texts[(first + $0 * 5) % texts.count])") }
            return Document(title: "A", language: .english, author: "Gala", madeAt: 0, parts: [blocks])
        }
        let expected = try documents.map { try $0.print().bytes }
        // Exiting threads free their thread-local state.
        for _ in 0..<4 {
            let threads = NIOThreadPool(numberOfThreads: 8)
            threads.start()
            try await withThrowingTaskGroup(of: Void.self) { group in
                for (document, bytes) in zip(documents, expected) {
                    for _ in 0..<4 {
                        group.addTask {
                            let printed = try await threads.runIfActive { try document.print() }
                            expectEqual(printed.bytes, bytes)
                        }
                    }
                }
                try await group.waitForAll()
            }
            try await threads.shutdownGracefully()
        }
    }
}
