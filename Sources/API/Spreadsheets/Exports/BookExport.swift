package import APIRequestHandling
package import APISiteServices
import HTTPTypes
package import Hummingbird
import NIOCore

/// A period of an organization's books as a file. It holds nothing that can change once its months are closed, unless
/// donors' names are asked for.
package struct BookExport: Sendable {
    package enum Format: String, NamedCase {
        case csv, hledger

        package var name: String { rawValue }
    }

    private static let batchSize = 20_000
    /// The approximate memory for one line of a batch, with room for sorting.
    private static let lineBytes = 1 << 10

    private let summary: BookSummary
    private let format: Format
    private let hasDonors: Bool

    package init(_ summary: BookSummary, as format: Format, withDonors: Bool) {
        self.summary = summary
        self.format = format
        hasDonors = withDonors
    }

    package func response(within budget: MemoryBudget) throws -> Response {
        let reservation = try budget.reserve(responseBytes: min(summary.entryCount, Self.batchSize) * Self.lineBytes)
        let period = summary.period
        let encoder: any BookEncoder = format == .csv ? BookCSV(summary: summary) : BookJournal(summary: summary)
        let name = "books-\(period.days.lowerBound)-\(period.days.upperBound).\(format == .csv ? "csv" : "journal")"
        let headers: HTTPFields = [
            .contentType: "text/\(format == .csv ? "csv" : "plain"); charset=utf-8", .cacheControl: "no-store",
            .xContentTypeOptions: "nosniff", .contentDisposition: "attachment; filename=\"\(name)\"",
        ]
        let body = ResponseBody { writer in
            var buffer = ByteBuffer(bytes: encoder.opening)
            var reader = BookLineReader(period, batchSize: Self.batchSize)
            while reader.hasMore {
                let lines = try await reader.next()
                let donors = hasDonors ? try await period.donorNames(of: lines) : [:]
                for line in lines {
                    buffer.writeBytes(encoder.encode(line, donor: line.subject.flatMap { donors[$0] }))
                    guard buffer.readableBytes >= ResponseBody.partBytes else { continue }
                    try await writer.write(buffer)
                    buffer = ByteBuffer()
                }
            }
            buffer.writeBytes(encoder.closing)
            if buffer.readableBytes > 0 { try await writer.write(buffer) }
            try await writer.finish(nil)
            withExtendedLifetime(reservation) {}
        }
        return Response(status: .ok, headers: headers, body: body)
    }
}

/// A file format for the books: the bytes before the lines, those of each line, and those after the lines.
protocol BookEncoder: Sendable {
    var opening: [UInt8] { get }
    func encode(_ line: BookLine, donor: String?) -> [UInt8]
    var closing: [UInt8] { get }
}

extension Reply where Result == BookExport {
    package static func bookExport(mediaType: String) -> Reply {
        let file = ResponseDescription(status: 200, about: "A file in UTF-8.", schema: .string(), mediaType: mediaType)
        return Reply([file]) { export, context in try export.response(within: context.budget) }
    }
}
