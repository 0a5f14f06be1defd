/// A part's body or a sequence of encoded words in base 64, whose content can be replaced in place.
struct Base64Run {
    private static let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)
    private static let padding = UInt8(ascii: "=")
    /// The value of each digit. Padding counts as zero, so that the next encoded word stays aligned.
    private static let values: [Int?] = (0...UInt8.max).map { $0 == padding ? 0 : alphabet.firstIndex(of: $0) }

    private let bytes: [UInt8]
    private let start: Int
    let end: Int
    let content: [UInt8]

    /// Returns nil unless `index` is at the line break before an empty line, or at `?B?`.
    init?(after index: Int, in bytes: [UInt8]) {
        guard let start = Self.start(after: index, in: bytes) else { return nil }
        var content: [UInt8] = []
        var buffer = 0
        var bits = 0
        end = Self.forEachDigit(from: start, in: bytes) { _, value in
            buffer = (buffer & 0xFF) << 6 | value
            bits += 6
            guard bits >= 8 else { return }
            bits -= 8
            content.append(UInt8(truncatingIfNeeded: buffer >> bits))
        }
        self.bytes = bytes
        self.start = start
        self.content = content
    }

    /// - Parameter replacement: As long as ``content``.
    func write(_ replacement: [UInt8], to mail: inout [UInt8]) {
        func byte(_ index: Int) -> Int { index < replacement.count ? Int(replacement[index]) : 0 }
        var bit = 0
        _ = Self.forEachDigit(from: start, in: bytes) { position, _ in
            let pair = byte(bit / 8) << 8 | byte(bit / 8 + 1)
            if bytes[position] != Self.padding { mail[position] = Self.alphabet[(pair >> (10 - bit % 8)) & 0x3F] }
            bit += 6
        }
    }

    private static func start(after index: Int, in bytes: [UInt8]) -> Int? {
        if bytes[index] == UInt8(ascii: "\n") { return bytes.endOfLineBreak(at: index + 1) }
        return bytes[index...].starts(with: "?B?".utf8) || bytes[index...].starts(with: "?b?".utf8) ? index + 3 : nil
    }

    /// Returns the end of the run.
    private static func forEachDigit(
        from start: Int,
        in bytes: [UInt8],
        _ body: (_ position: Int, _ value: Int) -> Void
    ) -> Int {
        var index = start
        while index < bytes.count {
            if let value = values[Int(bytes[index])] {
                body(index, value)
                index += 1
            } else if bytes[index] == UInt8(ascii: " ") || bytes[index] == UInt8(ascii: "\t") {
                index += 1
            } else if let next = bytes.endOfLineBreak(at: index) ?? bytes.endOfGapBetweenEncodedWords(at: index) {
                index = next
            } else {
                break
            }
        }
        return index
    }
}
