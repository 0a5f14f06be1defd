import XMLReading

/// The elements of an S3 service's XML response, in the order of their end tags.
struct S3Document {
    struct Element {
        let name: String
        /// Empty for the root.
        let parent: String
        /// The text outside the element's children.
        var text = ""
    }

    /// A document that is cut short has the elements before the cut, and a malformed one has none.
    private(set) var elements: [Element] = []
    private var open: [Element] = []

    init(_ bytes: ArraySlice<UInt8>) {
        guard let parser = try? XMLEvents(), let events = try? parser.parse(Self.cleaned(bytes)) else { return }
        for event in events + ((try? parser.parse([])) ?? []) { read(event) }
    }

    /// Returns the text of the first element of this name.
    func text(of name: String) -> String? { elements.first { $0.name == name }?.text }

    /// Replaces what XML forbids, but services copy into messages and keys: invalid UTF-8, control characters, and
    /// references to them. Otherwise one foreign key would make a whole listing unreadable.
    private static func cleaned(_ bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let space = UInt8(ascii: " ")
        let text = String(decoding: bytes.map { max($0, space) }.drop { $0 == space }, as: UTF8.self)
        let controlReference = /&#(?:x0*1?[0-9A-Fa-f]|0*(?:[12]?[0-9]|3[01]));/.matchingSemantics(.unicodeScalar)
        return ArraySlice(text.replacing(controlReference, with: " ").utf8)
    }

    private mutating func read(_ event: XMLEvents.Event) {
        switch event {
        case .start(let name, _): open.append(Element(name: name, parent: open.last?.name ?? ""))
        case .text(let bytes): if !open.isEmpty { open[open.count - 1].text += String(decoding: bytes, as: UTF8.self) }
        case .end: if let element = open.popLast() { elements.append(element) }
        }
    }
}
