package import APISiteServices
import DomainReports
import PDF

/// Prints a report as a PDF table, on the renderer's thread for long documents. Returns nil if the node has no fonts.
package struct PDFReportPrinter: ReportPrinter {
    package let letterheads: DocumentLetterheads

    package init(letterheads: DocumentLetterheads) {
        self.letterheads = letterheads
    }

    func print(_ report: PrintableReport) async throws -> [UInt8]? {
        let table = TableDocument(
            title: report.title,
            notes: report.notes,
            columns: report.columns.map { TableDocument.Column($0.name, isFigure: $0.isFigure) },
            rows: report.rows
        )
        let letterhead = try await letterheads.printable(report.letterhead)
        let document = table.document(on: letterhead, madeAt: Int64(report.time.milliseconds))
        do {
            return try await DocumentRenderer.background.print(report.isTest ? document.markedAsTest() : document).bytes
        } catch RenderError.noFonts {
            return nil
        }
    }
}
