/// An unfolded line of an iCalendar object: `NAME;PARAMETER=VALUE:VALUE`. Names are in uppercase.
struct ContentLine {
    let name: String
    private(set) var parameters: [String: String] = [:]
    let value: String

    /// Accepts LF as well as CRLF, and skips lines without a colon.
    static func lines(of text: String) -> [ContentLine] {
        var unfolded: [[UInt8]] = []
        let bytes = text.unicodeScalars.first == "\u{FEFF}" ? text.utf8.dropFirst(3) : text.utf8[...]
        for line in Array(bytes).split(whereSeparator: { $0 == 10 || $0 == 13 }) {
            if line.first == 32 || line.first == 9, !unfolded.isEmpty {
                unfolded[unfolded.count - 1] += line.dropFirst()
            } else {
                unfolded.append(Array(line))
            }
        }
        return unfolded.compactMap(ContentLine.init)
    }

    private init?(_ bytes: [UInt8]) {
        var pieces: [[UInt8]] = [[]]
        var rest = bytes[...]
        var isQuoted = false
        while true {
            guard let byte = rest.popFirst() else { return nil }
            if byte == UInt8(ascii: ":"), !isQuoted { break }
            switch byte {
            case UInt8(ascii: "\""): isQuoted.toggle()
            case UInt8(ascii: ";") where !isQuoted: pieces.append([])
            default: pieces[pieces.count - 1].append(byte)
            }
        }
        while rest.last == 32 || rest.last == 9 { rest.removeLast() }
        name = String(decoding: pieces[0], as: UTF8.self).uppercased()
        value = String(decoding: rest, as: UTF8.self)
        for piece in pieces.dropFirst() {
            let pair = piece.split(separator: UInt8(ascii: "="), maxSplits: 1).map {
                String(decoding: $0, as: UTF8.self)
            }
            if pair.count == 2 { parameters[pair[0].uppercased()] = pair[1] }
        }
    }
}
