package import DomainCore
package import DomainNotifications

/// Renders reports as PDF files.
package protocol ReportPrinter: Sendable {
    /// Returns the file, or nil if this node cannot render documents.
    func print(_ report: PrintableReport) async throws -> [UInt8]?
}

/// The printer of a process that has no PDF library.
package struct UnavailableReportPrinter: ReportPrinter {
    package init() {}

    package func print(_ report: PrintableReport) -> [UInt8]? { nil }
}

/// The text of a PDF report.
package struct PrintableReport: Sendable {
    package let letterhead: Letterhead
    package let title: String
    /// The lines below the title: the period, the time of the data and the totals.
    package let notes: [String]
    package let columns: [(name: String, isFigure: Bool)]
    package let rows: [[String]]
    /// The time of the snapshot.
    package let time: Instant
    /// Whether the ledger holds test money.
    package let isTest: Bool
}
