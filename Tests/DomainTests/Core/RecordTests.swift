import Domain
import Raft
import TestAssertions
import Testing

private enum Colour: UInt64 {
    case red = 1
    case blue = 2
}

private struct Part: Record, Equatable {
    var name: String
    var unknownFields = UnknownFields()

    init(_ name: String) { self.name = name }

    init(from reader: inout RecordReader) throws(RecordError) { name = try reader.text(1) }

    func write(to writer: inout RecordWriter) { writer.text(1, name) }
}

/// A record of the current release.
private struct Sample: Record, Equatable {
    var number: UInt64 = 300
    var signed: Int64? = -7
    var colour = Colour.blue
    var parts = [Part("a"), Part("")]
    var numbers: [UInt64] = [0, .max]
    var price: Money?
    var owner: UserID? = UserID(9)
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        number = try reader.number(1)
        signed = try reader.signed(ifPresent: 2)
        colour = try reader.choice(4)
        parts = try reader.records(6)
        numbers = try reader.numbers(7)
        price = try reader.money(ifPresent: 8)
        owner = try reader.id(ifPresent: 9)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, number)
        writer.signed(2, signed)
        writer.choice(4, colour)
        writer.records(6, parts)
        writer.numbers(7, numbers)
        writer.money(8, price)
        writer.id(9, owner)
    }
}

/// The record in a later release, with new fields before, between and after the current ones.
private struct LaterSample: Record {
    var today = Sample()
    var between: [String] = ["new", "newer"]
    var behind: UInt64 = 5
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        today.number = try reader.number(1)
        today.signed = try reader.signed(ifPresent: 2)
        between = try reader.texts(3)
        today.colour = try reader.choice(4)
        today.parts = try reader.records(6)
        today.numbers = try reader.numbers(7)
        behind = try reader.number(40)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, today.number)
        writer.signed(2, today.signed)
        writer.texts(3, between)
        writer.choice(4, today.colour)
        writer.records(6, today.parts)
        writer.numbers(7, today.numbers)
        writer.number(40, behind)
    }
}

@Test func recordsRoundTrip() throws {
    var sample = Sample()
    sample.price = Money(-1_250, try require(Currency("KWD")))
    try expectEqual(Sample(encoded: sample.encoded), sample)
    sample.signed = nil
    sample.parts = []
    sample.numbers = []
    sample.owner = nil
    try expectEqual(Sample(encoded: sample.encoded), sample)
    for extreme in [Int64.min, .max, 0, -1] {
        sample.signed = extreme
        try expectEqual(Sample(encoded: sample.encoded).signed, extreme)
    }
}

@Test func theEncodingNeverChanges() {
    var sample = Sample()
    sample.numbers = [1]
    // The format byte, then the fields. A tag is twice the field number, plus one if bytes follow.
    let expected: [UInt8] = [
        1, 2, 0xAC, 0x02, 4, 13, 8, 2, 13, 3, 3, 1, 0x61, 13, 2, 3, 0, 14, 1, 18, 9,
    ]
    expectEqual(sample.encoded, expected)
}

@Test func moneyIsEightBytesAndACode() throws {
    var sample = Sample()
    sample.price = Money(-1_250, try require(Currency("KWD")))
    let price: [UInt8] = [17, 11, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFB, 0x1E, 0x4B, 0x57, 0x44]
    expectEqual(sample.encoded.suffix(15), price + [18, 9])
}

@Test(arguments: [0, 1, 124, 125, 126, 1_100, 16_379, 16_380, 16_381, 40_000])
func nestedRecordsAreLengthPrefixed(letters: Int) throws {
    var sample = Sample()
    sample.parts = [Part(String(repeating: "a", count: letters)), Part("b")]
    let fields = Array(sample.parts[0].encoded.dropFirst())
    var length: [UInt8] = []
    var rest = fields.count
    while rest >= 0x80 {
        length.append(UInt8(rest & 0x7F) | 0x80)
        rest >>= 7
    }
    length.append(UInt8(rest))
    let before: [UInt8] = [1, 2, 0xAC, 0x02, 4, 13, 8, 2, 13]
    expect(sample.encoded.starts(with: before + length + fields + [13, 3, 3, 1, 0x62]))
    try expectEqual(Sample(encoded: sample.encoded), sample)
}

@Test func unknownFieldsArePreserved() throws {
    let later = LaterSample()
    var today = try Sample(encoded: later.encoded)
    expect(!today.unknownFields.isEmpty)
    today.number = 1
    let again = try LaterSample(encoded: today.encoded)
    expectEqual(again.today.number, 1)
    expectEqual(again.between, ["new", "newer"])
    expectEqual(again.behind, 5)
}

@Test func corruptBytesNeverCrashTheDecoder() throws {
    var generator = SeededGenerator(seed: 11)
    let good = Sample().encoded
    var refused = 0
    for _ in 0..<20_000 {
        var bytes = good
        for _ in 0...generator.next() % 3 {
            let place = Int(generator.next() % UInt64(bytes.count))
            switch generator.next() % 3 {
            case 0: bytes[place] = UInt8(truncatingIfNeeded: generator.next())
            case 1: bytes.remove(at: place)
            default: bytes.insert(UInt8(truncatingIfNeeded: generator.next()), at: place)
            }
        }
        do {
            // Only the canonical encoding is accepted.
            let sample = try Sample(encoded: bytes)
            expectEqual(sample.encoded, bytes)
        } catch { refused += 1 }
    }
    expectComparison(refused, >, 1_000)
}

@Test(
    arguments: [
        ([], "nothing"), ([2, 2, 1], "another format"), ([1, 2], "a number that ends"),
        ([1, 2, 0x80, 0x00], "a number longer than it needs"), ([1, 3, 5, 1], "bytes that end"),
        ([1, 2, 1, 2, 1, 8, 1], "a field twice"), ([1, 8, 1, 2, 1], "descending fields"), ([1, 0, 1], "field zero"),
        ([1, 2, 1, 8, 3], "a case that is not known"), ([1, 2, 1], "a field that is missing"),
        ([1, 2, 1, 8, 1, 13, 3, 3, 1, 0xFF], "text that is not UTF-8"),
    ] as [([UInt8], String)]
)
func garbageIsAnError(_ bytes: [UInt8], _ what: String) {
    expectThrows(RecordError.self, "\(what)") { try Sample(encoded: bytes) }
}
