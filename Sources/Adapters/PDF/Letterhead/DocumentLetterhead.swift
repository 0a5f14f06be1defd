/// The head and the foot of every document.
package struct DocumentLetterhead: Sendable {
    package let name: String
    /// The address, the charity or tax number, and the contact address.
    package let lines: [String]
    /// The site's URL.
    package let site: String
    package var logo: DocumentLogo?
    /// It colours only a line, so any colour is readable.
    package var colour: Colour?
    /// Whether it has Gala's own logo, as on a site that belongs to no organization.
    package var isUnbranded = false

    package init(name: String, lines: [String] = [], site: String) {
        self.name = name
        self.lines = lines
        self.site = site
    }

    var foot: DocumentText { "\(name) · \(site)" }

    var blocks: [Block] {
        let name = DocumentText(written: name)
        if isUnbranded { return [.sign(name), .space(44)] }
        var head: [Block] = [.paragraph(name, TextStyle(20, face: .display, isBold: true, lineHeight: 1), .left)]
        if !lines.isEmpty { head.append(.space(6)) }
        head += lines.map { .paragraph(DocumentText(written: $0), TextStyle(9.5, colour: .soft), .left) }
        if let logo { head = [.beside(head, [logo.block(at: 1)], width: DocumentLogo.box.width)] }
        let rule = Block { [colour] _, frame in
            [Strip(height: 2) { canvas, y in canvas.rule(frame.x, y + 1, frame.width, thickness: 2, colour ?? .line) }]
        }
        return head + [.space(12), rule, .space(24)]
    }
}
