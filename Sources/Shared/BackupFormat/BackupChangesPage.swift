/// A node's response to a request for changes.
///
///     the cursor of the next page, or 0 at the checkpoint: 8 bytes │ row …
package struct BackupChangesPage: Sendable {
    /// Nil after the last page.
    package let next: UInt64?
    package var rows: BackupRowReader

    package init(_ bytes: [UInt8]) throws(MalformedRows) {
        var rest = bytes[...]
        let cursor = try rest.takeNumber(bytes: 8)
        next = cursor == 0 ? nil : cursor
        rows = BackupRowReader(rest)
    }

    /// Returns the bytes that precede a page's rows.
    package static func header(next: UInt64?) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(bigEndian: next ?? 0)
        return bytes
    }
}
