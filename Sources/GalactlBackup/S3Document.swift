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
        // Services copy control characters into messages and keys, although XML forbids them.
        let space = UInt8(ascii: " ")
        let cleaned = bytes.map { max($0, space) }.drop { $0 == space }
        guard let parser = try? XMLEvents(), let events = try? parser.parse(cleaned) else { return }
        for event in events + ((try? parser.parse([])) ?? []) { read(event) }
    }

    /// Returns the text of the first element of this name.
    func text(of name: String) -> String? { elements.first { $0.name == name }?.text }

    private mutating func read(_ event: XMLEvents.Event) {
        switch event {
        case .start(let name, _): open.append(Element(name: name, parent: open.last?.name ?? ""))
        case .text(let bytes): if !open.isEmpty { open[open.count - 1].text += String(decoding: bytes, as: UTF8.self) }
        case .end: if let element = open.popLast() { elements.append(element) }
        }
    }
}
