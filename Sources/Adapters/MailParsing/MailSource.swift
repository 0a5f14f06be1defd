/// The bytes of a mail, and whether GMime can parse them in bounded time and memory.
///
/// GMime allocates an object for each part, field and parameter, so a mail of nothing else would need a hundred times its
/// size. Any line that begins with two hyphens is taken for a boundary here, which can only overestimate.
struct MailSource {
    private static let boundariesLimit = 2_000
    private static let headerBytesLimit = 512 << 10
    /// Decoding a field takes quadratic time for some input.
    private static let fieldBytesLimit = 32 << 10
    private static let mainHeaderBytesLimit = 64 << 10

    /// The mail without a byte order mark and the `From ` line that a mail server's pipe adds.
    let bytes: ArraySlice<UInt8>
    let isTooComplex: Bool

    init(_ mail: [UInt8]) {
        var bytes = mail.dropFirst(mail.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0)
        if bytes.starts(with: "From ".utf8), let end = bytes.firstIndex(of: 10),
            !bytes[..<end].starts(with: "From :".utf8)
        {
            bytes = bytes[(end + 1)...]
        }
        self.bytes = bytes
        isTooComplex = bytes.withUnsafeBufferPointer(Self.isTooComplex)
    }

    /// A beginning that is cheap to parse and contains the usual fields.
    var header: ArraySlice<UInt8> { bytes.prefix(Self.mainHeaderBytesLimit) }

    private static func isTooComplex(_ bytes: UnsafeBufferPointer<UInt8>) -> Bool {
        var start = 0
        var boundaries = 0
        var headerBytes = 0
        var fieldBytes = 0
        var isInHeader = true
        while start < bytes.count {
            var end = start
            while end < bytes.count, bytes[end] != 10 { end += 1 }
            if end - start >= 2, bytes[start] == UInt8(ascii: "-"), bytes[start + 1] == UInt8(ascii: "-") {
                boundaries += 1
                isInHeader = true
            } else if end == start || end == start + 1 && bytes[start] == 13 {
                isInHeader = false
            }
            if bytes[start] != 32, bytes[start] != 9 { fieldBytes = 0 }
            if isInHeader {
                headerBytes = headerBytes + end - start
                fieldBytes = fieldBytes + end - start
            }
            if boundaries > boundariesLimit || headerBytes > headerBytesLimit || fieldBytes > fieldBytesLimit {
                return true
            }
            start = end + 1
        }
        return false
    }
}
