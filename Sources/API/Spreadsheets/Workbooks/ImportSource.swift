import APIRequestHandling
import APISiteServices
import NIOPosix

/// Yields an uploaded file as text. CSV passes through as it arrives; a workbook is collected and converted.
package struct ImportSource {
    package static let maxWorkbookBytes = 25 << 20

    /// The memory for all uploaded workbooks and their converted text, except the workbook that is being converted.
    private static let budget = MemoryBudget(limitBytes: 128 << 20)
    /// A large or contrived workbook delays only other workbooks.
    private static let thread = {
        let pool = NIOThreadPool(numberOfThreads: 1)
        pool.start()
        return pool
    }()

    /// The name of the workbook's sheet to import. If nil, ``Workbook`` chooses one.
    private let sheet: String?
    private let content: SheetContent
    /// The text that is still to be returned: the beginning of a CSV file, or a converted workbook. Nil before the
    /// first call.
    private var buffered: ArraySlice<UInt8>?
    private var hasEnded = false
    private var reservations: [MemoryBudget.Reservation] = []

    package init(sheet: String?, listing content: SheetContent = .gifts) {
        self.sheet = sheet
        self.content = content
    }

    /// Returns the next piece of CSV text, or nil at the end. `read` supplies the uploaded bytes in the same way.
    package mutating func next(from read: () async throws -> [UInt8]?) async throws -> [UInt8]? {
        if buffered == nil { buffered = try await begin(read)[...] }
        guard let rest = buffered, !rest.isEmpty else { return hasEnded ? nil : try await read() }
        buffered = rest.dropFirst(64 << 10)
        return Array(rest.prefix(64 << 10))
    }

    private mutating func begin(_ read: () async throws -> [UInt8]?) async throws -> [UInt8] {
        // An .xlsx workbook is a ZIP file. Anything that begins differently is passed on as CSV.
        let signature: [UInt8] = [0x50, 0x4B, 3, 4]
        var bytes: [UInt8] = []
        while let chunk = try await read() {
            bytes += chunk
            guard signature.starts(with: bytes.prefix(4)) else { return bytes }
            guard bytes.count <= Self.maxWorkbookBytes else {
                let rule = "must have at most \(Self.maxWorkbookBytes >> 20) MiB as a workbook: save the sheet as CSV"
                throw DomainError.invalid("/file", "too-large", rule)
            }
            while reservations.count << 16 < bytes.count { try reserve(1 << 16) }
        }
        hasEnded = true
        guard bytes.count >= signature.count else { return bytes }
        let text = try await Self.thread.runIfActive { [bytes, sheet, content] in
            var workbook = try Workbook(bytes)
            return try workbook.csv(ofSheet: sheet, listing: content)
        }
        reservations = []
        try reserve(text.count)
        return text
    }

    private mutating func reserve(_ bytes: Int) throws {
        guard let reservation = Self.budget.reserve(bytes) else {
            throw Problem.overloaded("Too many workbooks are being read.")
        }
        reservations.append(reservation)
    }
}
