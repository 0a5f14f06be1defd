import CLibXML

/// Parses XML piece by piece with libxml2. It refuses a document type, so no entity is ever expanded or fetched.
package final class XMLEvents {
    /// Names have no namespace prefix.
    package enum Event {
        case start(String, attributes: [String: String])
        case text([UInt8])
        case end(String)
    }

    /// The document is not well formed, has a document type, or exceeds a limit.
    package struct Unreadable: Error {}

    private static let maxDepth = 64
    /// libxml2 takes quadratic time for the attributes of one tag.
    private static let maxTagBytes = 32 << 10
    private static let initialization: Void = xmlInitParser()

    private var context: xmlParserCtxtPtr?
    private var events: [Event] = []
    private var depth = 0
    private var bytesSinceEvent = 0
    private var isRefused = false

    package init() throws(Unreadable) {
        Self.initialization
        var handler = xmlSAXHandler()
        handler.initialized = XML_SAX2_MAGIC
        handler.startElementNs = { parser, name, _, _, _, _, count, _, attributes in
            XMLEvents.from(parser)?.start(name, UnsafeBufferPointer(start: attributes, count: 5 * Int(count)))
        }
        handler.endElementNs = { parser, name, _, _ in
            XMLEvents.from(parser)?.depth -= 1
            XMLEvents.from(parser)?.events.append(.end(name.map { String(cString: $0) } ?? ""))
        }
        handler.characters = { parser, text, count in
            XMLEvents.from(parser)?.events.append(.text(Array(UnsafeBufferPointer(start: text, count: Int(count)))))
        }
        handler.ignorableWhitespace = handler.characters
        handler.internalSubset = { parser, _, _, _ in XMLEvents.from(parser)?.refuse() }
        handler.serror = { _, _ in }
        context = xmlCreatePushParserCtxt(&handler, Unmanaged.passUnretained(self).toOpaque(), nil, 0, nil)
        guard context != nil else { throw Unreadable() }
        xmlCtxtUseOptions(context, Int32(XML_PARSE_NONET.rawValue))
    }

    deinit { xmlFreeParserCtxt(context) }

    /// Returns the events that these bytes complete. An empty piece ends the document.
    package func parse(_ bytes: ArraySlice<UInt8>) throws(Unreadable) -> [Event] {
        events = []
        let status = bytes.withUnsafeBytes { piece in
            let start = piece.baseAddress?.assumingMemoryBound(to: CChar.self)
            return xmlParseChunk(context, start, Int32(piece.count), piece.isEmpty ? 1 : 0)
        }
        bytesSinceEvent = events.isEmpty ? bytesSinceEvent + bytes.count : 0
        guard status == 0, !isRefused, bytesSinceEvent < Self.maxTagBytes else { throw Unreadable() }
        return events
    }

    private static func from(_ pointer: UnsafeMutableRawPointer?) -> XMLEvents? {
        pointer.map { Unmanaged<XMLEvents>.fromOpaque($0).takeUnretainedValue() }
    }

    private func refuse() {
        isRefused = true
        xmlStopParser(context)
    }

    /// - Parameter fields: Five for each attribute: name, prefix, namespace, and the start and end of the value.
    private func start(_ name: UnsafePointer<xmlChar>?, _ fields: UnsafeBufferPointer<UnsafePointer<xmlChar>?>) {
        depth += 1
        isRefused = isRefused || depth > Self.maxDepth
        var attributes: [String: String] = [:]
        for index in stride(from: 0, to: fields.count, by: 5) {
            guard let key = fields[index], let first = fields[index + 3], let end = fields[index + 4] else { continue }
            let value = String(decoding: UnsafeBufferPointer(start: first, count: end - first), as: UTF8.self)
            // libxml2 leaves an ampersand escaped.
            attributes[String(cString: key)] =
                value.utf8.contains(UInt8(ascii: "&")) ? value.replacing("&#38;", with: "&") : value
        }
        events.append(.start(name.map { String(cString: $0) } ?? "", attributes: attributes))
    }
}
