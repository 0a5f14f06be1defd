import GalaText
import Raft
import TestAssertions
import Testing

@Suite struct Base64Tests {
    @Test func eachFormHasItsAlphabetAndPadding() {
        expectEqual(Base64.encodePadded([0xFB, 0xFF]), "+/8=")
        expectEqual(Base64.encodeWithoutPadding([0xFB, 0xFF]), "+/8")
        expectEqual(Base64.encodeForAddresses([0xFB, 0xFF]), "-_8")
    }

    @Test func everyLengthIsDecoded() {
        var random = SeededGenerator(seed: 1)
        for count in 0...200 {
            let bytes = (0..<count).map { _ in UInt8.random(in: 0...255, using: &random) }
            let text = Base64.encodePadded(bytes)
            expectEqual(Base64.decodePadded(text), bytes)
            expectEqual(Base64.decodePadded("é\(text)".dropFirst()), bytes)
            expectEqual(Base64.decodeWithoutPadding(text.prefix { $0 != "=" }), bytes)
            expectEqual(Base64.decodeForAddresses(Base64.encodeForAddresses(bytes)), bytes)
        }
    }

    @Test func onlyTheEncodersOutputIsAccepted() {
        var random = SeededGenerator(seed: 2)
        let letters = Array("AAAABQgw/+-_== \né")
        for _ in 0..<20_000 {
            let count = Int.random(in: 0...8, using: &random)
            let text = String((0..<count).compactMap { _ in letters.randomElement(using: &random) })
            if let bytes = Base64.decodePadded(text) { expectEqual(Base64.encodePadded(bytes), text) }
            if let bytes = Base64.decodeWithoutPadding(text) { expectEqual(Base64.encodeWithoutPadding(bytes), text) }
            if let bytes = Base64.decodeForAddresses(text) { expectEqual(Base64.encodeForAddresses(bytes), text) }
        }
    }
}
