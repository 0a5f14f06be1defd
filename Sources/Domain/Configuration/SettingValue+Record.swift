import DomainCore

/// The stored form of a ``SettingValue``. Values are replaced as a whole, so no unknown fields need to survive.
///
/// It is stored in a bytes field, so that its depth does not count against that of the enclosing record.
private struct SettingValueRecord: Record {
    private enum Kind: UInt64 {
        case boolean = 1
        case integer = 2
        case text = 3
        case list = 4
        case object = 5
    }

    let value: SettingValue
    var unknownFields = UnknownFields()

    init(_ value: SettingValue) { self.value = value }

    init(from reader: inout RecordReader) throws(RecordError) {
        let kind: Kind = try reader.choice(1)
        switch kind {
        case .boolean: value = .boolean(try reader.flag(2))
        case .integer: value = .integer(Int(try reader.signed(3)))
        case .text: value = .text(try reader.text(4))
        case .list: value = .list(try reader.records(5, as: Self.self).map(\.value))
        case .object:
            let values = try reader.records(5, as: Self.self).map(\.value)
            let names = try reader.texts(6)
            guard names.count == values.count else { throw RecordError("an object's names and values do not match") }
            value = .object(zip(names, values).map(SettingValue.Member.init))
        }
    }

    func write(to writer: inout RecordWriter) {
        switch value {
        case .boolean(let flag):
            writer.choice(1, Kind.boolean)
            writer.flag(2, flag)
        case .integer(let number):
            writer.choice(1, Kind.integer)
            writer.signed(3, Int64(number))
        case .text(let text):
            writer.choice(1, Kind.text)
            writer.text(4, text)
        case .list(let values):
            writer.choice(1, Kind.list)
            writer.records(5, values.map(Self.init))
        case .object(let members):
            writer.choice(1, Kind.object)
            writer.records(5, members.map { Self($0.value) })
            writer.texts(6, members.map(\.name))
        }
    }
}

extension RecordReader {
    mutating func settingValue(ifPresent field: Int) throws(RecordError) -> SettingValue? {
        guard let bytes = try bytes(ifPresent: field) else { return nil }
        return try SettingValueRecord(encoded: bytes).value
    }
}

extension RecordWriter {
    mutating func settingValue(_ field: Int, _ value: SettingValue?) {
        bytes(field, value.map { SettingValueRecord($0).encoded })
    }
}

extension SettingValue {
    /// Whether the value can be read back, and is small enough for every node to poll it with all others.
    var isStorable: Bool {
        let bytes = SettingValueRecord(self).encoded
        return bytes.count <= 4_096 && (try? SettingValueRecord(encoded: bytes)) != nil
    }
}
