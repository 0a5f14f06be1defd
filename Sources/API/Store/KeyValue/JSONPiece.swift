import APIRequestHandling
import APISharedServices
import Hummingbird
import NIOCore

/// A piece of a JSON text that is generated while it is sent. Values are not copied, so a slow client holds only one
/// part of the text.
enum JSONPiece: Sendable {
    /// A JSON value. `after` is the markup that comes before it, such as a comma.
    case text(JSON, after: StaticString)
    case markup(String)
    /// Bytes to write in base64, without quotes.
    case base64(ArraySlice<UInt8>)

    /// A multiple of three, so that the base64 of the pieces concatenates to that of the whole.
    private static let valueBytes = 24 << 10

    /// Returns the members of a key's object, without its braces. A nil `value` or `version` is left out.
    static func members(key: [UInt8], value: ArraySlice<UInt8>?, version: String?, isCounter: Bool) -> [JSONPiece] {
        let key = JSON.key(key)
        var pieces: [JSONPiece] = [.text(.string(key.name), after: ""), .text(key.value, after: ":")]
        if let value {
            pieces.append(.markup(",\"value\":\""))
            for start in stride(from: value.startIndex, to: value.endIndex, by: valueBytes) {
                pieces.append(.base64(value[start...].prefix(valueBytes)))
            }
            pieces.append(.markup("\""))
        }
        if let version { pieces.append(.text(.string(version), after: ",\"version\":")) }
        if isCounter { pieces.append(.markup(",\"counter\":true")) }
        return pieces
    }

    func write(into text: inout ByteBuffer) {
        switch self {
        case .text(let json, let markup):
            text.writeStaticString(markup)
            json.write(into: &text)
        case .markup(let markup): text.writeString(markup)
        case .base64(let bytes): text.writeString(Base64.encodePadded(Array(bytes)))
        }
    }
}

extension IteratorProtocol<JSONPiece> {
    /// Returns the next part of the text. Only the last one is shorter than ``ResponseBody/partBytes``.
    mutating func nextPart() -> ByteBuffer? {
        var text = ByteBuffer()
        while text.readableBytes < ResponseBody.partBytes, let piece = next() { piece.write(into: &text) }
        return text.readableBytes > 0 ? text : nil
    }

    /// Returns the length of the remaining text, without encoding its values.
    fileprivate mutating func measure() -> Int {
        var length = 0
        var scratch = ByteBuffer()
        while let piece = next() {
            if case .base64(let bytes) = piece {
                length += (bytes.count + 2) / 3 * 4
            } else {
                scratch.clear()
                piece.write(into: &scratch)
                length += scratch.readableBytes
            }
        }
        return length
    }
}

extension ResponseBody {
    /// - Parameters:
    ///   - memory: The reservation for the values, which is kept until they are sent.
    ///   - pieces: Returns the same pieces each time.
    static func json(
        holding memory: (any Sendable)?,
        _ pieces: @escaping @Sendable () -> AnySequence<JSONPiece>
    ) -> ResponseBody {
        var rest = pieces().makeIterator()
        let first = rest.nextPart() ?? ByteBuffer()
        guard first.readableBytes >= partBytes else { return ResponseBody(byteBuffer: first) }
        return ResponseBody(contentLength: first.readableBytes + rest.measure()) { writer in
            var parts = pieces().makeIterator()
            while let part = parts.nextPart() { try await writer.write(part) }
            try await writer.finish(nil)
            withExtendedLifetime(memory) {}
        }
    }
}
