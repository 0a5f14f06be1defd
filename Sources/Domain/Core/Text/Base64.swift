/// Base64 (RFC 4648): the standard alphabet for values, and the URL-safe alphabet for cursors and tokens.
public enum Base64 {
    private struct Alphabet {
        let letters: [UInt8]
        /// The value of each byte, or -1, which makes its whole group negative.
        let values: [Int8]

        init(ending: String) {
            let letters = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789\(ending)".utf8)
            self.letters = letters
            values = (0...UInt8.max).map { Int8(letters.firstIndex(of: $0) ?? -1) }
        }
    }

    private static let standardAlphabet = Alphabet(ending: "+/")
    private static let urlSafeAlphabet = Alphabet(ending: "-_")

    /// Encodes with the standard alphabet and padding.
    public static func encode(_ bytes: [UInt8]) -> [UInt8] {
        var text = encode(bytes, with: standardAlphabet)
        while text.count % 4 != 0 { text.append(UInt8(ascii: "=")) }
        return text
    }

    /// Encodes with the URL-safe alphabet, without padding.
    public static func encodeForAddresses(_ bytes: [UInt8]) -> String {
        bytes.withUnsafeBytes { encodeForAddresses($0) }
    }

    /// Encodes a raw buffer with the URL-safe alphabet, without padding.
    public static func encodeForAddresses(_ bytes: UnsafeRawBufferPointer) -> String {
        String(unsafeUninitializedCapacity: encodedLength(for: bytes.count)) {
            write(bytes, with: urlSafeAlphabet, to: $0)
        }
    }

    /// Decodes unpadded URL-safe Base64. Returns nil unless the text is exactly the encoder's output.
    public static func decodeForAddresses(_ text: some StringProtocol) -> [UInt8]? {
        withUTF8(of: text) { decode($0, with: urlSafeAlphabet) }
    }

    /// Decodes unpadded standard Base64. Returns nil for any other text.
    public static func decodeWithoutPadding(_ text: some StringProtocol) -> [UInt8]? {
        withUTF8(of: text) { decode($0, with: standardAlphabet) }
    }

    /// Encodes with the standard alphabet and no padding, the form used in password hashes.
    public static func encodeWithoutPadding(_ bytes: [UInt8]) -> String {
        String(decoding: encode(bytes, with: standardAlphabet), as: UTF8.self)
    }

    /// Decodes padded standard Base64 (RFC 4648, section 4). Returns nil for any other text.
    public static func decodePadded(_ text: some StringProtocol) -> [UInt8]? {
        withUTF8(of: text) { text in
            guard text.count % 4 == 0 else { return nil }
            let padding = text.suffix(2).reversed().prefix { $0 == UInt8(ascii: "=") }.count
            return decode(UnsafeBufferPointer(rebasing: text.dropLast(padding)), with: standardAlphabet)
        }
    }

    private static func encode(_ bytes: [UInt8], with alphabet: Alphabet) -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: encodedLength(for: bytes.count) + 2) { text, count in
            count = bytes.withUnsafeBytes { write($0, with: alphabet, to: text) }
        }
    }

    /// Returns the unpadded length of the encoding of that many bytes.
    private static func encodedLength(for bytes: Int) -> Int { (4 * bytes + 2) / 3 }

    /// Writes ``encodedLength(for:)`` characters to `text`, which must be large enough, and returns their count.
    private static func write(
        _ bytes: UnsafeRawBufferPointer,
        with alphabet: Alphabet,
        to text: UnsafeMutableBufferPointer<UInt8>
    ) -> Int {
        precondition(text.count >= encodedLength(for: bytes.count), "the buffer must fit the encoded text")
        var read = 0
        var written = 0
        while read + 3 <= bytes.count {
            let group = Int(bytes[read]) << 16 | Int(bytes[read + 1]) << 8 | Int(bytes[read + 2])
            text[written] = alphabet.letters[group >> 18]
            text[written + 1] = alphabet.letters[group >> 12 & 63]
            text[written + 2] = alphabet.letters[group >> 6 & 63]
            text[written + 3] = alphabet.letters[group & 63]
            read += 3
            written += 4
        }
        let remaining = bytes.count - read
        if remaining == 0 { return written }
        let group = Int(bytes[read]) << 16 | (remaining == 2 ? Int(bytes[read + 1]) << 8 : 0)
        for index in 0...remaining { text[written + index] = alphabet.letters[group >> (18 - 6 * index) & 63] }
        return written + remaining + 1
    }

    /// Callers in other modules run unspecialized code, in which iterating a generic view is very slow.
    private static func withUTF8(
        of text: some StringProtocol,
        _ decode: (UnsafeBufferPointer<UInt8>) -> [UInt8]?
    ) -> [UInt8]? {
        text.utf8.withContiguousStorageIfAvailable(decode) ?? Array(text.utf8).withUnsafeBufferPointer(decode)
    }

    private static func decode(_ text: UnsafeBufferPointer<UInt8>, with alphabet: Alphabet) -> [UInt8]? {
        let remaining = text.count % 4
        if remaining == 1 { return nil }
        var isValid = true
        let bytes = [UInt8](unsafeUninitializedCapacity: text.count * 3 / 4) { bytes, written in
            let values = alphabet.values
            func value(_ index: Int) -> Int { Int(values[Int(text[index])]) }
            var read = 0
            var count = 0
            var union = 0
            while read + 4 <= text.count {
                let group = value(read) << 18 | value(read + 1) << 12 | value(read + 2) << 6 | value(read + 3)
                bytes[count] = UInt8(truncatingIfNeeded: group >> 16)
                bytes[count + 1] = UInt8(truncatingIfNeeded: group >> 8)
                bytes[count + 2] = UInt8(truncatingIfNeeded: group)
                union |= group
                read += 4
                count += 3
            }
            var last = 0
            for index in 0..<remaining { last |= value(read + index) << (18 - 6 * index) }
            let lastCount = max(0, remaining - 1)
            for index in 0..<lastCount { bytes[count + index] = UInt8(truncatingIfNeeded: last >> (16 - 8 * index)) }
            written = count + lastCount
            // Trailing bits must be zero, so that each byte string has exactly one encoding.
            isValid = union | last >= 0 && last & (0xFF_FFFF >> (8 * lastCount)) == 0
        }
        return isValid ? bytes : nil
    }
}
