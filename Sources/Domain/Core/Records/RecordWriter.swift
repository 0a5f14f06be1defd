/// Encodes the fields of a record. Fields must be written in ascending order. Nil values are omitted.
public struct RecordWriter: ~Copyable {
    private var bytes: ByteWriter
    private var lastField = 0
    /// Fields written by a newer version, in ascending order.
    private var unknown: [UnknownFields.Field]
    /// The index of the next unknown field to write.
    private var nextUnknown = 0

    /// Starts a record by writing the format version.
    package init(_ bytes: consuming ByteWriter, keeping unknown: UnknownFields) {
        self.bytes = bytes
        self.unknown = unknown.fields
        self.bytes.append(RecordFormat.version)
    }

    /// Writes an unsigned number as a varint.
    public mutating func number(_ field: Int, _ value: UInt64?) {
        guard let value else { return }
        begin(field, RecordFormat.number)
        bytes.append(varint: value)
    }

    /// Writes a signed number as a zigzag varint, which is short for values near zero.
    public mutating func signed(_ field: Int, _ value: Int64?) {
        number(field, value.map { UInt64(bitPattern: ($0 << 1) ^ ($0 >> 63)) })
    }

    public mutating func flag(_ field: Int, _ value: Bool?) { number(field, value.map { $0 ? 1 : 0 }) }

    public mutating func id(_ field: Int, _ value: (some Identifier)?) { number(field, value?.rawValue) }

    public mutating func instant(_ field: Int, _ value: Instant?) { number(field, value?.milliseconds) }

    /// Writes an enum case as its raw value.
    public mutating func choice<Choice: RawRepresentable<UInt64>>(_ field: Int, _ value: Choice?) {
        number(field, value?.rawValue)
    }

    public mutating func bytes(_ field: Int, _ value: [UInt8]?) {
        guard let value else { return }
        beginBytes(field)
        bytes.append(varint: UInt64(value.count))
        bytes.append(value)
    }

    /// Writes a bytes field whose content is produced in place.
    package mutating func bytes(_ field: Int, _ write: (inout ByteWriter) -> Void) {
        beginBytes(field)
        let offset = bytes.count
        write(&bytes)
        bytes.insertLength(at: offset)
    }

    public mutating func text(_ field: Int, _ value: String?) {
        guard let value else { return }
        beginBytes(field)
        bytes.append(varint: UInt64(value.utf8.count))
        bytes.append(text: value)
    }

    /// Writes a nested record.
    public mutating func record(_ field: Int, _ value: (some Record)?) {
        guard let value else { return }
        beginBytes(field)
        let offset = bytes.count
        writeFields(of: value)
        bytes.insertLength(at: offset)
    }

    /// Writes ``Record/encoded`` as a bytes field, without an intermediate array.
    package mutating func encoded(_ field: Int, _ value: some Record) {
        beginBytes(field)
        let offset = bytes.count
        bytes.append(RecordFormat.version)
        writeFields(of: value)
        bytes.insertLength(at: offset)
    }

    private mutating func writeFields(of value: some Record) {
        let outer = (lastField, unknown, nextUnknown)
        lastField = 0
        unknown = value.unknownFields.fields
        nextUnknown = 0
        value.write(to: &self)
        writeUnknown(below: .max)
        (lastField, unknown, nextUnknown) = outer
    }

    public mutating func records(_ field: Int, _ values: [some Record]) {
        for value in values { record(field, value) }
    }

    public mutating func numbers(_ field: Int, _ values: [UInt64]) {
        for value in values { number(field, value) }
    }

    public mutating func texts(_ field: Int, _ values: [String]) {
        for value in values { text(field, value) }
    }

    /// Writes the remaining unknown fields and returns the encoded record.
    package mutating func finish() -> [UInt8] {
        writeUnknown(below: .max)
        return bytes.array
    }

    private mutating func beginBytes(_ field: Int) { begin(field, RecordFormat.bytes) }

    private mutating func begin(_ field: Int, _ kind: UInt64) {
        precondition((1...RecordLimits.fieldNumber).contains(field), "field number out of range")
        precondition(field >= lastField, "fields are written in ascending order")
        lastField = field
        writeUnknown(below: field)
        bytes.append(varint: UInt64(field) << 1 | kind)
    }

    private mutating func writeUnknown(below field: Int) {
        while nextUnknown < unknown.count, unknown[nextUnknown].number < field {
            bytes.append(unknown[nextUnknown].bytes)
            nextUnknown += 1
        }
    }
}
