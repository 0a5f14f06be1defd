import APISiteServices
import CArchive
import XMLReading

/// The ZIP container of a workbook, read by libarchive. Nothing is written to disk, and no part is held whole.
struct WorkbookArchive {
    private static let maxParts = 2_000

    private let bytes: [UInt8]
    private let limitBytes: Int
    private(set) var unpackedBytes = 0

    /// - Throws: `invalid`, before anything is unpacked, if the declared sizes exceed the limit.
    init(_ bytes: [UInt8], limitBytes: Int) throws {
        self.bytes = bytes
        self.limitBytes = limitBytes
        var remaining = Int64(limitBytes)
        try Self.visitParts(of: bytes) { _, size, _ in
            remaining -= max(0, size)
            guard remaining >= 0 else { throw DomainError.largeWorkbook(unpackingTo: limitBytes) }
            return true
        }
    }

    /// Parses a part. A missing one has no events.
    mutating func parse(_ path: String, _ handle: (XMLEvents.Event) throws -> Void) throws {
        try Self.visitParts(of: bytes) { name, _, archive in
            guard name.lowercased() == path.lowercased() else { return true }
            guard let parser = try? XMLEvents() else { throw DomainError.unreadableWorkbook }
            var buffer = [UInt8](repeating: 0, count: 16 << 10)
            while true {
                let count = archive_read_data(archive, &buffer, buffer.count)
                guard count >= 0 else { throw DomainError.unreadableWorkbook }
                // The declared sizes may be false, and two sheets may name one part.
                unpackedBytes += count
                guard unpackedBytes <= limitBytes else { throw DomainError.largeWorkbook(unpackingTo: limitBytes) }
                guard let events = try? parser.parse(buffer[..<count]) else { throw DomainError.unreadableWorkbook }
                for event in events { try handle(event) }
                if count == 0 { return false }
            }
        }
    }

    /// Calls `visit` with the name and declared size of each part, while it returns true.
    private static func visitParts(of bytes: [UInt8], _ visit: (String, Int64, OpaquePointer) throws -> Bool) throws {
        try bytes.withUnsafeBytes { memory in
            guard let archive = archive_read_new() else { throw DomainError.unreadableWorkbook }
            defer { archive_read_free(archive) }
            // The streaming reader would unpack a part in order to skip it.
            archive_read_support_format_zip_seekable(archive)
            guard archive_read_open_memory(archive, memory.baseAddress, memory.count) == ARCHIVE_OK else {
                throw DomainError.unreadableWorkbook
            }
            for _ in 0...maxParts {
                var entry: OpaquePointer?
                let status = archive_read_next_header(archive, &entry)
                if status == ARCHIVE_EOF { return }
                guard status == ARCHIVE_OK || status == ARCHIVE_WARN else { break }
                // Workbooks use no other method, and LZMA would allocate as much as its header asks for.
                let format = archive_format_name(archive).map { String(cString: $0) } ?? ""
                guard format.hasSuffix("(deflation)") || format.hasSuffix("(uncompressed)") else { break }
                let name = archive_entry_pathname(entry).map { String(cString: $0) } ?? ""
                guard try visit(name, archive_entry_size(entry), archive) else { return }
            }
            throw DomainError.unreadableWorkbook
        }
    }
}

extension DomainError {
    static let unreadableWorkbook = DomainError.invalid(
        "/file",
        "not-csv",
        "must be a CSV file or an intact .xlsx workbook: save it as one of these"
    )

    static func largeWorkbook(unpackingTo limitBytes: Int) -> DomainError {
        .invalid("/file", "too-large", "must unpack to at most \(limitBytes >> 20) MiB: save the sheet as CSV")
    }
}
