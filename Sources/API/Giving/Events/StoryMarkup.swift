import APIPageFramework
import APISiteServices
import CCmark

/// Renders an event's story, which is CommonMark, as HTML.
///
/// cmark only parses. Every tag is written here and all text is escaped, so a story cannot contain any other markup.
/// Raw HTML stays text, an image becomes a link, and links must be `http`, `https` or `mailto`.
struct StoryMarkup {
    private typealias Node = OpaquePointer

    /// Deeper quotations, lists and emphasis lose their tags.
    private static let depthLimit = 12
    /// Links become text once the HTML has this size, because Markdown's reference links can repeat one long URL
    /// thousands of times.
    private static let linkedBytesLimit = 200 << 10

    private var html = ""
    /// For each open node, its closing tag; empty if it has no tags.
    private var closers: [String] = []
    private var isInLink = false
    /// The Markdown level of the last `h2`. The page has the only `h1`, and no level may be skipped.
    private var sectionLevel = Int32.max

    static func html(_ story: String) -> String {
        guard let document = cmark_parse_document(story, story.utf8.count, 0) else { return story.htmlEscaped }
        defer { cmark_node_free(document) }
        cmark_consolidate_text_nodes(document)
        let iterator = cmark_iter_new(document)
        defer { cmark_iter_free(iterator) }
        var markup = Self()
        while cmark_iter_next(iterator) != CMARK_EVENT_DONE {
            let step = cmark_iter_get_event_type(iterator)
            guard let node = cmark_iter_get_node(iterator) else { break }
            if step == CMARK_EVENT_ENTER { markup.enter(node) } else { markup.leave() }
        }
        return markup.html
    }

    private mutating func enter(_ node: Node) {
        switch cmark_node_get_type(node) {
        // cmark reports no exit for leaves.
        case CMARK_NODE_TEXT: write(Self.literal(node))
        case CMARK_NODE_HTML_INLINE: html += Self.literal(node).htmlEscaped
        case CMARK_NODE_CODE: html += "<code>\(Self.literal(node).htmlEscaped)</code>"
        case CMARK_NODE_CODE_BLOCK, CMARK_NODE_HTML_BLOCK:
            let lines = Self.literal(node).split(separator: "\n").map { String($0).htmlEscaped }
            if !lines.isEmpty { html += "<p dir=\"auto\">\(lines.joined(separator: "<br>"))</p>" }
        // People who do not know Markdown expect their line breaks to stay.
        case CMARK_NODE_SOFTBREAK, CMARK_NODE_LINEBREAK: html += "<br>"
        case CMARK_NODE_THEMATIC_BREAK: html += "<hr>"
        case CMARK_NODE_PARAGRAPH: begin(Self.isInTightList(node) ? nil : "p", " dir=\"auto\"")
        case CMARK_NODE_HEADING where cmark_node_first_child(node) != nil:
            sectionLevel = min(sectionLevel, cmark_node_get_heading_level(node))
            begin(cmark_node_get_heading_level(node) == sectionLevel ? "h2" : "h3", " dir=\"auto\"")
        case CMARK_NODE_BLOCK_QUOTE: begin("blockquote")
        case CMARK_NODE_LIST where cmark_node_get_list_type(node) == CMARK_ORDERED_LIST:
            begin("ol", " start=\"\(cmark_node_get_list_start(node))\"")
        case CMARK_NODE_LIST: begin("ul")
        case CMARK_NODE_ITEM where closers.last?.isEmpty == false:
            html += "<li dir=\"auto\">"
            closers.append("</li>")
        case CMARK_NODE_EMPH: begin("em")
        case CMARK_NODE_STRONG: begin("strong")
        case CMARK_NODE_LINK, CMARK_NODE_IMAGE:
            let typed = cmark_node_get_url(node).map { String(cString: $0) } ?? ""
            if openLink(to: typed), cmark_node_first_child(node) == nil { html += typed.htmlEscaped }
        default: begin(nil)
        }
    }

    private mutating func begin(_ tag: String?, _ attributes: String = "") {
        guard let tag, closers.count < Self.depthLimit else { return closers.append("") }
        html += "<\(tag)\(attributes)>"
        closers.append("</\(tag)>")
    }

    private mutating func openLink(to typed: String) -> Bool {
        guard !isInLink, html.utf8.count < Self.linkedBytesLimit, let url = Self.url(typed) else {
            closers.append("")
            return false
        }
        html += "<a href=\"\(url.htmlEscaped)\" rel=\"nofollow ugc noopener\">"
        closers.append("</a>")
        isInLink = true
        return true
    }

    private mutating func leave() {
        let closer = closers.popLast() ?? ""
        if closer == "</a>" { isInLink = false }
        html += closer
    }

    /// Writes text, and links the URLs that were pasted into it.
    private mutating func write(_ text: String) {
        guard text.utf8.contains(UInt8(ascii: "/")) else {
            html += text.htmlEscaped
            return
        }
        for (index, word) in text.split(separator: " ", omittingEmptySubsequences: false).enumerated() {
            if index > 0 { html += " " }
            var url = word.hasPrefix("https://") || word.hasPrefix("http://") ? word : word.prefix(0)
            while let last = url.last, ".,;:!?)".contains(last) { url = url.dropLast() }
            if !url.isEmpty {
                _ = openLink(to: String(url))
                html += String(url).htmlEscaped
                leave()
            }
            html += String(word[url.endIndex...]).htmlEscaped
        }
    }

    /// Returns a URL in ASCII, or nil if its scheme is not allowed.
    private static func url(_ typed: String) -> String? {
        let lowercase = typed.lowercased().utf8
        let isBare = lowercase.starts(with: "www.".utf8)
        guard isBare || ["https://", "http://", "mailto:"].contains(where: { lowercase.starts(with: $0.utf8) }),
            lowercase.count <= 2_000
        else { return nil }
        var url = isBare ? "https://" : ""
        for scalar in typed.unicodeScalars {
            let isAllowed = scalar.isASCII && "-._~:/?#@!$&'()*+,;=%".unicodeScalars.contains(scalar)
            url += isAllowed ? String(scalar) : URLText.encoded(String(scalar))
        }
        return url
    }

    private static func isInTightList(_ paragraph: Node) -> Bool {
        guard let item = cmark_node_parent(paragraph), let list = cmark_node_parent(item) else { return false }
        return cmark_node_get_list_tight(list) != 0
    }

    private static func literal(_ node: Node) -> String {
        cmark_node_get_literal(node).map { String(cString: $0) } ?? ""
    }
}
