import APIRequestHandling
import BackupFormat
import GalaText
import KVStore

extension BackupRow {
    /// - Parameter entry: Nil for a deletion.
    init(key: [UInt8], _ entry: StoredEntry?) {
        let content: Content =
            switch entry?.content {
            case nil: .deleted
            case .bytes(let value): .bytes(value[...])
            case .counter(let sum): .counter(sum)
            }
        self.init(key: key[...], version: entry?.version.rawValue ?? 0, content)
    }
}

extension EntryPage.Entry {
    /// - Throws: If the store could not have held the row at the backup's timestamp.
    init(_ row: BackupRow, of backup: Timestamp) throws(MalformedRows) {
        let key = Array(row.key)
        guard key.count <= TransactionLimits.keyBytes, KeySpace.everything.contains(key) else {
            throw MalformedRows("a key is outside the key space")
        }
        guard row.version > 0, row.version <= backup.rawValue else {
            throw MalformedRows("a version is zero or after the backup")
        }
        let content: StoredEntry.Content
        switch row.content {
        case .bytes(let value) where value.count <= TransactionLimits.maxValueBytes(inSpace: key.first):
            content = .bytes(Array(value))
        case .counter(let sum): content = .counter(sum)
        case .bytes, .deleted: throw MalformedRows("a value is missing or too long")
        }
        self.init(key: key, entry: StoredEntry(content, version: Timestamp(row.version)))
    }
}

struct DecimalTimestamp: ReadFromText {
    let value: Timestamp

    static var formDescription: String { "a numeric timestamp" }
    static var formSchema: Schema { .string(pattern: "^[0-9]{1,19}$", words: "timestamp") }
    static var formExample: String { "471859200000000000" }
    static var formBytes: ClosedRange<Int> { 1...19 }

    init?(_ text: String) {
        guard text.utf8.allSatisfy({ 0x30...0x39 ~= $0 }), let number = UInt64(text) else { return nil }
        value = Timestamp(number)
    }
}

/// A key of the store.
struct HexadecimalKey: ReadFromText {
    let bytes: [UInt8]

    static var formDescription: String { "a key in hexadecimal" }
    static var formSchema: Schema { .string(pattern: "^([0-9a-f]{2})+$", words: "hexadecimal key") }
    static var formExample: String { "10" }
    static var formBytes: ClosedRange<Int> { 2...2 * TransactionLimits.keyBytes }

    init?(_ text: String) {
        guard let bytes = [UInt8](hexadecimal: text), KeySpace.everything.contains(bytes) else { return nil }
        self.bytes = bytes
    }
}
