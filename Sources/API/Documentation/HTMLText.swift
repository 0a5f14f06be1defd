import APISiteServices

/// An HTML builder. Everything except markup goes through ``escaped(_:)``.
struct HTMLText {
    private(set) var text = ""

    /// Appends trusted markup without escaping.
    mutating func raw(_ markup: String) { text += markup }

    mutating func escaped(_ plain: String) { text += plain.htmlEscaped }

    mutating func element(_ name: String, _ plain: String, class style: String? = nil) {
        raw(style.map { "<\(name) class=\"\($0)\">" } ?? "<\(name)>")
        withCode(plain)
        raw("</\(name)>")
    }

    mutating func link(_ address: String, _ plain: String, in element: String) {
        raw("<\(element)><a href=\"")
        escaped(address)
        raw("\">")
        escaped(plain)
        raw("</a></\(element)>")
    }

    /// Appends a code block that scrolls horizontally.
    mutating func code(_ plain: String) {
        raw("<pre tabindex=\"0\"><code>")
        escaped(plain)
        raw("</code></pre>")
    }

    /// Appends paragraphs separated by empty lines. Those indented by four spaces become code blocks.
    mutating func paragraphs(_ plain: String) {
        for paragraph in plain.split(separator: "\n\n").map(String.init) {
            if paragraph.hasPrefix("    ") {
                let lines = paragraph.split(separator: "\n").map { $0.hasPrefix("    ") ? $0.dropFirst(4) : $0 }
                code(lines.joined(separator: "\n"))
            } else {
                element("p", paragraph)
            }
        }
    }

    /// Appends text, rendering spans between backticks as code.
    private mutating func withCode(_ plain: String) {
        for (position, part) in plain.split(separator: "`", omittingEmptySubsequences: false).enumerated() {
            if position % 2 == 1 { raw("<code>") }
            escaped(String(part))
            if position % 2 == 1 { raw("</code>") }
        }
    }

    /// Appends a table of members under a heading. Without rows, appends only the heading and description, if there is
    /// a description.
    mutating func table(_ heading: String, about: String = "", _ rows: [DocumentationPage.Row]) {
        if rows.isEmpty, about.isEmpty { return }
        element("h4", heading)
        if !about.isEmpty { element("p", about) }
        if rows.isEmpty { return }
        raw(
            "<div class=\"wide\" tabindex=\"0\"><table><thead><tr><th>Name</th><th>Value</th><th></th></tr></thead><tbody>"
        )
        for row in rows {
            raw("<tr><td><code>")
            escaped(row.name)
            raw("</code>\(row.isRequired ? "" : " <span class=\"may\">optional</span>")</td><td>")
            withCode(row.kind)
            raw("</td><td>")
            withCode(row.about)
            raw("</td></tr>")
        }
        raw("</tbody></table></div>")
    }
}
