import FoundationEssentials
import TestAssertions
import Testing

@testable import KVStore

/// One way to damage an SST file.
struct TableDamage {
    let name: String
    /// The file's content after the damage.
    let content: [UInt8]

    private static let footerBytes = 53
    /// From the end of a block to a byte before its trailer.
    private static let lastByte = -6

    /// Returns a flipped bit in each kind of block and each field of the footer, and losses of whole parts.
    static func all(of table: [UInt8]) throws -> [TableDamage] {
        let flips = try offsets(in: table).sorted { $0.value < $1.value }.map { name, offset in
            var content = table
            content[offset] ^= 4
            return TableDamage(name: name, content: content)
        }
        return flips + [
            TableDamage(name: "zeroed", content: [UInt8](repeating: 0, count: table.count)),
            TableDamage(name: "truncated", content: Array(table.prefix(table.count / 2))),
        ]
    }

    ///     data … │ filter partitions … │ filter │ index partitions … │ index │ other blocks │ metaindex │ footer
    private static func offsets(in table: [UInt8]) throws -> [String: Int] {
        let footer = table.count - footerBytes
        var handles = FieldReader(table[(footer + 1)...])
        let metaindex = try block(&handles)
        let index = try block(&handles)
        let named = try entries(of: table[metaindex]).mapValues { handle in
            var reader = FieldReader(handle)
            return try block(&reader)
        }
        let properties = try entries(of: table[try require(named["rocksdb.properties"])])
        var size = FieldReader(try require(properties["rocksdb.data.size"]))
        let dataBytes = try size.count("data size", upTo: table.count)

        var offsets = [
            "first data block": 0, "middle data block": dataBytes / 2, "last data block": dataBytes + lastByte,
            "index": index.lowerBound, "metaindex": metaindex.lowerBound,
            "checksum type": footer, "handle": footer + 1, "format version": footer + 41, "magic": table.count - 1,
        ]
        for (name, block) in named { offsets[name] = block.lowerBound }
        if properties["rocksdb.index.partitions"] != nil {
            offsets["filter partition"] = dataBytes
            offsets["index partition"] = index.lowerBound + lastByte
        }
        return offsets
    }

    private static func block(_ handle: inout FieldReader) throws -> Range<Int> {
        let offset = try handle.count("offset", upTo: .max)
        return offset..<offset + (try handle.count("size", upTo: .max))
    }

    /// Decodes an uncompressed block with fewer than 256 restart points.
    private static func entries(of block: ArraySlice<UInt8>) throws -> [String: ArraySlice<UInt8>] {
        let restarts = Int(block[block.endIndex - 4])
        var reader = FieldReader(block.dropLast(4 * (restarts + 1)))
        var entries: [String: ArraySlice<UInt8>] = [:]
        var key: [UInt8] = []
        while reader.remaining > 0 {
            let shared = try reader.count("shared", upTo: key.count)
            let added = try reader.count("added", upTo: block.count)
            let valueBytes = try reader.count("value", upTo: block.count)
            key = Array(key.prefix(shared)) + (try reader.take(added, "key"))
            entries[String(decoding: key, as: UTF8.self)] = try reader.take(valueBytes, "value")
        }
        return entries
    }

    /// Overwrites a file in place, so that open descriptors see the change.
    func apply(to path: String) throws { try Data(content).write(to: URL(filePath: path)) }
}
