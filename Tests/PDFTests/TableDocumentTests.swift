import Dispatch
import TestAssertions
import Testing

@testable import PDF

@Suite struct TableDocumentTests {
    private static func document(rows: Int) -> Document {
        let columns = [TableDocument.Column("donor", isFigure: false), TableDocument.Column("amount", isFigure: true)]
        let cells = (0..<rows).map { ["Jörg \($0)", "\($0 * $0).50"] }
        return TableDocument(title: "Donations", notes: ["Period: All time"], columns: columns, rows: cells)
            .document(on: .init(name: "Gala", site: ""), madeAt: 1_812_819_600_000)
    }

    @Test func eachPageHasTheHeaderItsNumberAndSearchableRows() throws {
        let printed = try Self.document(rows: 87).print()
        expectEqual(printed.pages, 3)
        try Reader.read(printed.bytes) { reader in
            let pages = try reader.text().split(separator: "\u{C}")
            for (index, page) in pages.enumerated() {
                expectContains(page, "donor")
                expectContains(page, "Page \(index + 1) of 3")
            }
            expectContains(pages[0], "Period: All time")
            expectContains(pages[2], "Jörg 86")
        }
        try Reader.read(try Self.document(rows: 0).print().bytes) { reader in
            let text = try reader.text()
            expectContains(text, "There are no rows.")
            expectContains(text, "Page 1 of 1")
        }
    }

    @Test func aShortDocumentIsRenderedInTheMiddleOfALongOne() async throws {
        let begun = DispatchSemaphore(value: 0)
        let finished = DispatchSemaphore(value: 0)
        var long = Self.document(rows: 3)
        let expected = try long.print().bytes
        // This block ends only after the short document, so the test hangs if the fonts are not given up.
        let waiting = Block { setter, _ in
            begun.signal()
            while finished.wait(timeout: .now() + .milliseconds(1)) == .timedOut { setter.yield() }
            return []
        }
        long.parts[0].append(waiting)
        let short = Self.document(rows: 1)
        DispatchQueue(label: "short").async {
            begun.wait()
            _ = try? short.print()
            finished.signal()
        }
        try await expectEqual(DocumentRenderer.background.print(long).bytes, expected)
    }
}
