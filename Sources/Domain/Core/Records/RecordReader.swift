/// Decodes the fields of a record. Fields must be read in ascending order; skipped fields are kept as unknown.
///
/// The bytes come from disk and are untrusted: every length is checked before use.
public struct RecordReader {
    private let fields: ArraySlice<UInt8>
    /// The index of the next byte.
    private var position: Int
    private let depth: Int
    private var next: Field?
    private var lastField = 0
    private var lastRequested = 0
    private var unknown = UnknownFields()

    /// A field, identified by its range so that copying it does not retain the bytes.
    private struct Field {
        let number: Int
        /// The range of the whole field, including its tag.
        let range: Range<Int>
        let value: Value

        enum Value {
            case number(UInt64)
            /// The length of the payload, which ends the field.
            case bytes(Int)
        }
    }

    package init(_ fields: ArraySlice<UInt8>, depth: Int) {
        self.fields = fields
        position = fields.startIndex
        self.depth = depth
    }

    // MARK: Required fields

    public mutating func number(_ field: Int) throws(RecordError) -> UInt64 {
        try required(field, try number(ifPresent: field))
    }

    public mutating func signed(_ field: Int) throws(RecordError) -> Int64 {
        try required(field, try signed(ifPresent: field))
    }

    public mutating func flag(_ field: Int) throws(RecordError) -> Bool {
        try required(field, try flag(ifPresent: field))
    }

    public mutating func id<ID: Identifier>(_ field: Int, as type: ID.Type = ID.self) throws(RecordError) -> ID {
        ID(try required(field, try idNumber(ifPresent: field)))
    }

    public mutating func instant(_ field: Int) throws(RecordError) -> Instant {
        try required(field, try instant(ifPresent: field))
    }

    /// Reads an enum case. An unknown raw value is an error.
    public mutating func choice<Choice: RawRepresentable<UInt64>>(
        _ field: Int,
        as type: Choice.Type = Choice.self
    ) throws(RecordError) -> Choice {
        try required(field, try choice(ifPresent: field))
    }

    public mutating func bytes(_ field: Int) throws(RecordError) -> [UInt8] {
        try required(field, try bytes(ifPresent: field))
    }

    public mutating func text(_ field: Int) throws(RecordError) -> String {
        try required(field, try text(ifPresent: field))
    }

    public mutating func record<R: Record>(_ field: Int, as type: R.Type = R.self) throws(RecordError) -> R {
        try required(field, try record(ifPresent: field))
    }

    // MARK: Optional fields

    public mutating func number(ifPresent field: Int) throws(RecordError) -> UInt64? {
        guard let found = try take(field) else { return nil }
        return try number(found)
    }

    public mutating func signed(ifPresent field: Int) throws(RecordError) -> Int64? {
        try number(ifPresent: field).map { Int64(bitPattern: $0 >> 1) ^ -Int64(bitPattern: $0 & 1) }
    }

    public mutating func flag(ifPresent field: Int) throws(RecordError) -> Bool? {
        guard let number = try number(ifPresent: field) else { return nil }
        guard number <= 1 else { throw RecordError("field \(field) is neither 0 nor 1") }
        return number == 1
    }

    public mutating func id<ID: Identifier>(
        ifPresent field: Int,
        as type: ID.Type = ID.self
    ) throws(RecordError) -> ID? {
        guard let number = try idNumber(ifPresent: field) else { return nil }
        return ID(number)
    }

    /// This is not generic, because unspecialized code looks up the type `ID?` for each field.
    private mutating func idNumber(ifPresent field: Int) throws(RecordError) -> UInt64? {
        guard let number = try number(ifPresent: field) else { return nil }
        guard number.isValidID else { throw RecordError("field \(field) is not a valid id") }
        return number
    }

    public mutating func instant(ifPresent field: Int) throws(RecordError) -> Instant? {
        guard let number = try number(ifPresent: field) else { return nil }
        guard number <= Instant.latest.milliseconds else { throw RecordError("field \(field) is not a valid instant") }
        return Instant(milliseconds: number)
    }

    /// Reads an optional enum case. An unknown raw value is an error.
    public mutating func choice<Choice: RawRepresentable<UInt64>>(
        ifPresent field: Int,
        as type: Choice.Type = Choice.self
    ) throws(RecordError) -> Choice? {
        guard let number = try number(ifPresent: field) else { return nil }
        guard let choice = Choice(rawValue: number) else {
            throw RecordError("field \(field) has an unknown case: \(number)")
        }
        return choice
    }

    public mutating func bytes(ifPresent field: Int) throws(RecordError) -> [UInt8]? {
        try part(ifPresent: field).map { Array($0) }
    }

    /// Reads optional bytes without copying them.
    package mutating func part(ifPresent field: Int) throws(RecordError) -> ArraySlice<UInt8>? {
        guard let found = try take(field) else { return nil }
        return try bytes(found)
    }

    public mutating func text(ifPresent field: Int) throws(RecordError) -> String? {
        guard let found = try take(field) else { return nil }
        return try text(found)
    }

    public mutating func record<R: Record>(
        ifPresent field: Int,
        as type: R.Type = R.self
    ) throws(RecordError) -> R? {
        guard let found = try take(field) else { return nil }
        return try R(fields: try bytes(found), depth: depth + 1)
    }

    // MARK: Lists

    public mutating func records<R: Record>(_ field: Int, as type: R.Type = R.self) throws(RecordError) -> [R] {
        var list: [R] = []
        while let found = try take(field, inList: true) {
            list.append(try R(fields: try bytes(found), depth: depth + 1))
        }
        return list
    }

    public mutating func numbers(_ field: Int) throws(RecordError) -> [UInt64] {
        var list: [UInt64] = []
        while let found = try take(field, inList: true) { list.append(try number(found)) }
        return list
    }

    public mutating func texts(_ field: Int) throws(RecordError) -> [String] {
        var list: [String] = []
        while let found = try take(field, inList: true) { list.append(try text(found)) }
        return list
    }

    // MARK: Parsing

    package mutating func finish() throws(RecordError) -> UnknownFields {
        lastRequested = .max
        while let field = try peek() { keep(field) }
        return unknown
    }

    private func required<Value>(_ field: Int, _ value: Value?) throws(RecordError) -> Value {
        guard let value else { throw RecordError("field \(field) is missing") }
        return value
    }

    private func number(_ field: Field) throws(RecordError) -> UInt64 {
        guard case .number(let number) = field.value else { throw RecordError("field \(field.number) is not a number") }
        return number
    }

    private func bytes(_ field: Field) throws(RecordError) -> ArraySlice<UInt8> {
        guard case .bytes(let count) = field.value else {
            throw RecordError("field \(field.number) is not a bytes field")
        }
        return fields[field.range.upperBound - count..<field.range.upperBound]
    }

    private func text(_ field: Field) throws(RecordError) -> String {
        guard let text = String(utf8: try bytes(field)) else {
            throw RecordError("field \(field.number) is not UTF-8")
        }
        return text
    }

    /// Returns the next field if it has this number. Fields with lower numbers are kept as unknown.
    private mutating func take(_ number: Int, inList: Bool = false) throws(RecordError) -> Field? {
        precondition(inList ? number >= lastRequested : number > lastRequested, "fields are read in ascending order")
        lastRequested = number
        while let field = try peek(), field.number <= number {
            guard field.number == number else {
                keep(field)
                continue
            }
            next = nil
            if !inList, let again = try peek(), again.number == number {
                throw RecordError("field \(number) occurs twice")
            }
            return field
        }
        return nil
    }

    private mutating func keep(_ field: Field) {
        unknown.fields.append(UnknownFields.Field(number: field.number, bytes: Array(fields[field.range])))
        next = nil
    }

    private mutating func peek() throws(RecordError) -> Field? {
        if let next { return next }
        guard position < fields.endIndex else { return nil }
        let start = position
        let tag = try readVarint()
        guard (1...UInt64(RecordLimits.fieldNumber)).contains(tag >> 1) else {
            throw RecordError("a field number is out of range")
        }
        let number = Int(tag >> 1)
        guard number >= lastField else { throw RecordError("fields are not in ascending order") }
        lastField = number
        let value: Field.Value
        if tag & 1 == RecordFormat.number {
            value = .number(try readVarint())
        } else {
            let count = try readVarint()
            guard count <= UInt64(fields.endIndex - position) else {
                throw RecordError("field \(number) ends too early")
            }
            value = .bytes(Int(count))
            position += Int(count)
        }
        let field = Field(number: number, range: start..<position, value: value)
        next = field
        return field
    }

    /// Reads a varint. Only the shortest encoding is accepted, so that each number has exactly one.
    private mutating func readVarint() throws(RecordError) -> UInt64 {
        var number: UInt64 = 0
        var shift: UInt64 = 0
        while position < fields.endIndex {
            let byte = fields[position]
            position += 1
            guard shift < 63 || (shift == 63 && byte <= 1) else { throw RecordError("a number is too long") }
            guard byte != 0 || shift == 0 else { throw RecordError("a number has an overlong encoding") }
            number |= UInt64(byte & 0x7F) << shift
            if byte < 0x80 { return number }
            shift += 7
        }
        throw RecordError("a number ends too early")
    }
}
