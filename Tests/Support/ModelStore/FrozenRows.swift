import FoundationEssentials
import KVStore

/// The contents of a model store that were written at an earlier feature level, by code that no longer exists.
///
/// The files are in `Tests/Releases/rows`. A line that begins with `#` is a comment. The first other line is the time
/// for which the model had run, in nanoseconds. Each further line is a row: its key in Base64, its version, and then
/// `b` with a value in Base64, or `c` with a counter.
package struct FrozenRows {
    private struct MalformedLine: Error {
        let line: Substring
    }

    private static let folder = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../Releases/rows")

    private let elapsedNanoseconds: UInt64
    private let entries: [EntryPage.Entry]

    /// Reads the file `name`, which is given without its extension.
    package init(_ name: String) throws {
        let file = Self.folder.appending(path: "\(name).txt").standardized
        let lines = try String(contentsOf: file, encoding: .utf8).split(separator: "\n").filter { $0.first != "#" }
        guard let elapsed = UInt64(lines[0]) else { throw MalformedLine(line: lines[0]) }
        elapsedNanoseconds = elapsed
        entries = try lines.dropFirst().map(Self.entry)
    }

    /// Replaces the contents of `model` with these rows.
    package func load(into model: ModelBackend) {
        model.replaceContents(with: entries, elapsedNanoseconds: elapsedNanoseconds)
    }

    private static func entry(_ line: Substring) throws -> EntryPage.Entry {
        let fields = line.split(separator: " ").map(String.init)
        guard fields.count >= 3, let key = Data(base64Encoded: fields[0]), let version = UInt64(fields[1]) else {
            throw MalformedLine(line: line)
        }
        let text = fields.count > 3 ? fields[3] : ""
        let content: StoredEntry.Content? =
            if fields[2] == "c" {
                Int64(text).map { .counter($0) }
            } else {
                Data(base64Encoded: text).map { .bytes(Array($0)) }
            }
        guard let content else { throw MalformedLine(line: line) }
        return EntryPage.Entry(key: Array(key), entry: StoredEntry(content, version: Timestamp(version)))
    }
}
