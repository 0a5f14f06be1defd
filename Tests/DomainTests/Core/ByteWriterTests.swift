import Domain
import TestAssertions
import Testing

@Test(arguments: [0, 1, 1_023, 1_024, 1_025, 5_000, 70_000])
func theWriterAcceptsAnyNumberOfBytes(count: Int) {
    let bytes = (0..<count).map { UInt8(truncatingIfNeeded: $0) }
    let gathered = ByteWriter.array { writer in
        for byte in bytes { writer.append(byte) }
        writer.append(bytes)
        writer.append(text: "é")
        writer.append(",")
    }
    expectEqual(gathered, bytes + bytes + [0xC3, 0xA9, 0x2C])
}

@Test func numbersAreWrittenInDecimalDigits() {
    for number in [0, 9, 10, 1_250, .max] as [UInt64] {
        let text = ByteWriter.array { writer in
            writer.append("(")
            writer.append(decimal: number)
            writer.append(")")
        }
        expectEqual(String(decoding: text, as: UTF8.self), "(\(number))")
    }
}
