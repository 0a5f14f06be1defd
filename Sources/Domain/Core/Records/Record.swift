/// A stored value with a forward-compatible encoding.
///
///     format: 1 byte, 1 │ field │ field │ …            field: number << 1 │ kind, then
///                                                        kind 0   a varint (seven bits per byte, lowest first)
///                                                        kind 1   a length, then that many bytes
///
/// Fields are in ascending order of their numbers. A repeated number is the next element of a list, and absent values
/// are omitted. A field number is never reused and never changes its meaning.
///
/// **An older version preserves the fields of a newer one**: fields that a reader does not know are kept in
/// ``unknownFields`` and written back. Any other input that a writer could not have produced is an error.
public protocol Record: Sendable {
    /// Whether this is a ``DatedRecord``. A requirement is cheaper to test with every write than a conformance.
    static var isDated: Bool { get }
    /// Fields written by a newer version, preserved on rewrite.
    var unknownFields: UnknownFields { get set }
    /// Reads the fields, in ascending order.
    init(from reader: inout RecordReader) throws(RecordError)
    /// Writes the fields, in ascending order.
    func write(to writer: inout RecordWriter)
}

/// The limits of the record encoding.
public enum RecordLimits {
    /// The maximum field number.
    public static let fieldNumber = 1 << 20
    /// The maximum nesting depth.
    public static let depth = 8
}

extension Record {
    /// Decodes a record.
    ///
    /// - Throws: ``RecordError`` if the bytes are not a valid record of this type.
    public init(encoded bytes: [UInt8]) throws(RecordError) {
        guard bytes.first == RecordFormat.version else { throw RecordError("unsupported record format") }
        try self.init(fields: bytes[1...], depth: 0)
    }

    init(fields: ArraySlice<UInt8>, depth: Int) throws(RecordError) {
        guard depth < RecordLimits.depth else { throw RecordError("records are nested too deeply") }
        var reader = RecordReader(fields, depth: depth)
        self = try Self(from: &reader)
        unknownFields = try reader.finish()
    }

    /// The encoded record.
    public var encoded: [UInt8] {
        withUnsafeTemporaryAllocation(byteCount: 1_024, alignment: 1) { buffer in
            var writer = RecordWriter(ByteWriter(in: buffer), keeping: unknownFields)
            write(to: &writer)
            return writer.finish()
        }
    }
}

/// Fields that a reader did not recognize and that a writer writes back unchanged.
public struct UnknownFields: Hashable, Sendable {
    package struct Field: Hashable, Sendable {
        package let number: Int
        /// The encoded field, including its tag.
        package let bytes: [UInt8]

        package init(number: Int, bytes: [UInt8]) {
            self.number = number
            self.bytes = bytes
        }
    }

    package var fields: [Field] = []

    public init() {}

    public var isEmpty: Bool { fields.isEmpty }
}

enum RecordFormat {
    static let version: UInt8 = 1
    static let number: UInt64 = 0
    static let bytes: UInt64 = 1
}

extension UnknownFields {
    /// All fields of `record`, so that a record of another type can store them among its own.
    package init(embedding record: some Record) {
        var reader = RecordReader(record.encoded[1...], depth: 0)
        guard let all = try? reader.finish() else { preconditionFailure("an encoded record must be decodable") }
        self = all
    }
}
