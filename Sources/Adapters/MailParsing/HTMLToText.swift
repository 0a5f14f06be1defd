import CLibXML

/// Renders an HTML mail as plain text. Quotations get `>` marks, and links keep their targets.
struct HTMLToText {
    private static let depthLimit = 250
    private static let quoteDepthLimit = 8
    private static let hidden: Set = ["head", "script", "style", "template", "title", "xml"]
    private static let paragraphs: Set = ["h1", "h2", "h3", "h4", "h5", "h6", "ol", "p", "pre", "table", "ul"]
    private static let blocks: Set = [
        "address", "article", "blockquote", "center", "dd", "div", "dt", "footer", "header", "hr", "li", "section",
        "tr",
    ]

    private var lines: [String] = []
    private var line = ""
    private var hasPendingSpace = false
    private var quoteDepth = 0
    private var paragraphDepth = 0
    private var preformattedDepth = 0

    static func text(of html: String) -> String {
        // The text is UTF-8 by now, whatever a `meta` element says.
        let options = [
            HTML_PARSE_RECOVER, HTML_PARSE_NOERROR, HTML_PARSE_NOWARNING, HTML_PARSE_NONET, HTML_PARSE_IGNORE_ENC,
        ].reduce(0) { $0 | Int32($1.rawValue) }
        guard let document = htmlReadMemory(html, Int32(html.utf8.count), nil, "UTF-8", options) else { return "" }
        defer { xmlFreeDoc(document) }
        var renderer = HTMLToText()
        renderer.render(document.pointee.children, depth: 0)
        renderer.endBlock()
        return renderer.lines.joined(separator: "\n").trimmedLines
    }

    private mutating func render(_ first: xmlNodePtr?, depth: Int) {
        guard depth < Self.depthLimit else { return }
        var next = first
        while let node = next {
            if node.pointee.type == XML_ELEMENT_NODE { render(element: node, depth: depth) }
            if node.pointee.type == XML_TEXT_NODE, let text = node.pointee.content { write(String(cString: text)) }
            next = node.pointee.next
        }
    }

    private mutating func render(element node: xmlNodePtr, depth: Int) {
        var name = node.pointee.name.map { String(cString: $0) } ?? ""
        // libxml2 drops the prefix of Word's `o:p`, which ends the text inside each paragraph.
        if name == "p", paragraphDepth > 0 { name = "o:p" }
        paragraphDepth += name == "p" ? 1 : 0
        defer { paragraphDepth -= name == "p" ? 1 : 0 }
        let classes = Self.attribute("class", of: node) ?? ""
        let style = Self.attribute("style", of: node)?.lowercased().filter { $0 != " " } ?? ""
        guard !Self.hidden.contains(name), !style.contains("display:none") else { return }
        let isBlock = Self.blocks.contains(name) || Self.paragraphs.contains(name)
        // Outlook makes each line a paragraph without margins.
        let isSpaced = Self.paragraphs.contains(name) && !classes.hasPrefix("Mso") && !style.contains("margin-top:0")
        // Gmail also indents with `blockquote`, but then without a border.
        let isQuote = name == "blockquote" && !style.contains("border:none") || classes.contains("yahoo_quoted")
        if isBlock { endBlock() }
        if isSpaced { endLine() }
        quoteDepth += isQuote ? 1 : 0
        preformattedDepth += name == "pre" ? 1 : 0
        begin(name, node)
        let firstLine = lines.count
        let firstByte = line.utf8.count
        render(node.pointee.children, depth: depth + 1)
        if name == "a", let target = Self.attribute("href", of: node), target.lowercased().hasPrefix("http") {
            let label = String(decoding: line.utf8.dropFirst(lines.count == firstLine ? firstByte : 0), as: UTF8.self)
            if Self.bare(label) != Self.bare(target) { write(" <\(target)>") }
        }
        if isBlock { endBlock() }
        if isSpaced { endLine() }
        quoteDepth -= isQuote ? 1 : 0
        preformattedDepth -= name == "pre" ? 1 : 0
    }

    private mutating func begin(_ name: String, _ node: xmlNodePtr) {
        switch name {
        case "br": endLine()
        case "hr": write("________")
        case "li": write("- ")
        case "td", "th": hasPendingSpace = true
        case "img": if let text = Self.attribute("alt", of: node), !text.isEmpty { write("[\(text)]") }
        default: break
        }
    }

    private mutating func write(_ text: String) {
        for scalar in text.unicodeScalars {
            if preformattedDepth > 0, scalar == "\n" {
                endLine()
            } else if preformattedDepth == 0, scalar.isASCII, scalar.properties.isWhitespace {
                hasPendingSpace = true
            } else {
                if hasPendingSpace, !line.isEmpty { line += " " }
                hasPendingSpace = false
                line.unicodeScalars.append(scalar == "\u{A0}" ? " " : scalar)
            }
        }
    }

    private mutating func endBlock() { if !line.isEmpty { endLine() } }

    private mutating func endLine() {
        let marks = String(repeating: ">", count: min(quoteDepth, Self.quoteDepthLimit))
        lines.append(marks.isEmpty ? line : marks + " " + line)
        line = ""
    }

    /// Returns a URL as people write it: without the scheme and a final slash.
    private static func bare(_ url: String) -> Substring {
        let text = url.withoutOuterSpace.trimmingPrefix("https://").trimmingPrefix("http://")
        return text.dropLast(text.last == "/" ? 1 : 0)
    }

    private static func attribute(_ name: String, of node: xmlNodePtr) -> String? {
        xmlHasProp(node, name)?.pointee.children?.pointee.content.map { String(cString: $0) }
    }
}
