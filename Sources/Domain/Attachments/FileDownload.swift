import DomainCore
package import KVStore

/// A file's content at one snapshot, so that a deletion does not interrupt a download.
package struct FileDownload: Sendable {
    package let file: AttachedFile
    private let snapshot: Snapshot

    init(_ file: AttachedFile, in snapshot: Snapshot) {
        self.file = file
        self.snapshot = snapshot
    }

    /// Returns a part. Indices are below ``AttachedFile/partCount``.
    package func part(_ index: Int) async throws -> [UInt8] {
        guard let part = try await snapshot.record(AttachmentPart.self, at: AttachmentKeys.part(index, of: file.id))
        else { throw TransactionError.unreadable("part \(index) of file \(file.id) is missing") }
        return part.record.content
    }
}

extension Snapshot {
    /// Reads a whole file into memory.
    package func content(of file: AttachedFile) async throws -> [UInt8] {
        let download = FileDownload(file, in: self)
        var content: [UInt8] = []
        for index in 0..<file.partCount { content += try await download.part(index) }
        return content
    }
}
