import APIRequestHandling
import HTTPTypes
import Hummingbird
import NIOCore

extension MultipartForm {
    /// Reads a form's text, and discards the content of its files as it arrives. A visitor whose session has ended thus
    /// keeps what they typed, and needs no more memory than for a form without files.
    static func readText(of request: Request, limitBytes: Int, within budget: MemoryBudget) async throws -> Self {
        let contentType = request.headers[.contentType] ?? ""
        let announced = request.headers[.contentLength].flatMap { Int($0) } ?? 0
        guard announced <= limitBytes else { throw Problem.bodyTooLarge(limitBytes: limitBytes) }
        var filter = FileFilter(delimiter: try delimiter(in: contentType))
        var received = 0
        var reserved = 0
        var reservations: [MemoryBudget.Reservation] = []
        defer { withExtendedLifetime(reservations) {} }
        for try await chunk in request.body {
            received += chunk.readableBytes
            guard received <= limitBytes else { throw Problem.bodyTooLarge(limitBytes: limitBytes) }
            filter.append(chunk.readableBytesView)
            guard filter.count <= textBytesLimit else { throw Problem.bodyTooLarge(limitBytes: textBytesLimit) }
            guard filter.count > reserved else { continue }
            guard let reservation = budget.reserve(2 * filter.count - reserved) else {
                throw Problem.overloaded("Too many bodies are being received.")
            }
            reservations.append(reservation)
            reserved = 2 * filter.count
        }
        return try Self(filter.body, contentType: contentType)
    }

    /// Turns a body into one whose files are empty.
    struct FileFilter {
        private enum Section { case head, text, file }

        private let delimiter: [UInt8]
        private var section = Section.head
        private var kept: [UInt8] = []
        /// The bytes that may be the start of a head or of a delimiter.
        private var pending: [UInt8] = []

        init(delimiter: [UInt8]) { self.delimiter = delimiter }

        var body: [UInt8] { kept + pending }
        var count: Int { kept.count + pending.count }

        mutating func append(_ chunk: some Collection<UInt8>) {
            pending += chunk
            var rest = pending[...]
            while section == .head ? takeHead(&rest) : takeContent(&rest) {}
            if rest.startIndex > 0 { pending = Array(rest) }
        }

        /// Returns false if the head is incomplete.
        private mutating func takeHead(_ rest: inout ArraySlice<UInt8>) -> Bool {
            guard let end = MultipartForm.headEnd(in: rest) else { return false }
            let disposition = MultipartForm.header("content-disposition", in: rest[..<end]) ?? []
            section = MultipartForm.parameter("filename", in: disposition) == nil ? .text : .file
            kept += rest[..<(end + 4)]
            rest = rest[(end + 4)...]
            return true
        }

        /// Returns false if the content continues in the next chunk.
        private mutating func takeContent(_ rest: inout ArraySlice<UInt8>) -> Bool {
            let found = MultipartForm.index(of: delimiter, in: rest)
            let end = found ?? max(rest.startIndex, rest.endIndex - delimiter.count)
            if section == .text { kept += rest[..<end] }
            rest = rest[end...]
            if found != nil { section = .head }
            return found != nil
        }
    }
}
