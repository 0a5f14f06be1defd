import DomainAccounts
import DomainCore

/// Lays out an email's text on its letterhead, as plain text and as HTML.
///
/// Styles are inline, because mail programs drop style sheets. The logo is linked: attached, it could add 350 KB to
/// each email.
struct MailBody {
    let subject: String
    let text: String
    let content: MailContent

    private static let ink = "#12303a"
    private static let soft = "#48616a"
    /// A longer line is a sentence, and does not fit on a button.
    private static let labelLimit = 52

    private var letterhead: Letterhead { content.letterhead }

    private var signature: [String] {
        (letterhead.heading.map { [$0] + letterhead.lines(in: content.language) } ?? []).map {
            DirectionalText.isolated($0)
        }
    }

    var plain: String {
        let body = [content.replyMarker ?? "", text] + content.paragraphs
        let parts = body + [signature.joined(separator: "\n")] + content.footnotes
        return parts.filter { !$0.isEmpty }.joined(separator: "\n\n") + "\n"
    }

    var html: String {
        let accent = letterhead.color?.darkened().description ?? Self.ink
        let button =
            "display:inline-block;padding:10px 18px;border-radius:6px;background:\(accent);color:#fff;text-decoration:none"
        let body = paragraphs(
            [text] + content.paragraphs,
            action: content.action,
            firstLink: button,
            otherLinks: "color:\(accent)"
        )
        let quiet = "color:\(Self.soft)"
        let marker = content.replyMarker.map { "<p style=\"font-size:13px;\(quiet)\">\($0.htmlEscaped)</p>\n" } ?? ""
        let footer =
            Self.paragraph(signature.map(\.htmlEscaped))
            + paragraphs(content.footnotes, firstLink: quiet, otherLinks: quiet)
        return """
            <!doctype html>
            <html lang="\(content.language.rawValue)"><head><meta charset="utf-8">
            <meta name="viewport" content="width=device-width"><title>\(subject.htmlEscaped)</title></head>
            <body style="margin:0;background:#fff;color:\(Self.ink)">
            <div style="max-width:36em;margin:auto;padding:16px;font:16px/1.5 sans-serif;word-break:break-word">
            \(marker)\(header)\(body)<div style="margin-top:32px;font-size:13px;\(quiet)">
            \(footer)</div></div>
            </body></html>

            """
    }

    private var header: String {
        guard let name = letterhead.heading ?? content.senderName, !name.isEmpty else { return "" }
        var logo = ""
        if let site = content.siteURL, let path = letterhead.logo?.path {
            let style = "display:block;max-width:240px;object-fit:contain;margin-bottom:8px"
            logo = "<img src=\"\((site + path).htmlEscaped)\" alt=\"\" height=\"56\" style=\"\(style)\">"
        }
        let rule = "border-bottom:3px solid \(letterhead.color?.description ?? "#ffc83d")"
        return
            "<p style=\"padding-bottom:12px;font-size:20px;\(rule)\">\(logo)<strong>\(name.htmlEscaped)</strong></p>\n"
    }

    /// A line that is only a URL becomes a link. One to this site is labelled by the line above it or, if it is the
    /// first, by `action`. Any other shows where it leads.
    private func paragraphs(_ texts: [String], action: String? = nil, firstLink: String, otherLinks: String) -> String {
        var html = ""
        var style = firstLink
        var action = action?.htmlEscaped
        var lines: [String] = []
        let all = texts.joined(separator: "\n\n") + "\n"
        for line in all.split(separator: "\n", omittingEmptySubsequences: false) {
            let escaped = String(line).htmlEscaped
            if line.isEmpty {
                html += Self.paragraph(lines)
                lines = []
            } else if !(line.hasPrefix("https://") || line.hasPrefix("http://")) || line.contains(" ") {
                lines.append(escaped)
            } else if let site = content.siteURL, line.hasPrefix(site + "/"),
                let label = takeLabel(from: &lines) ?? action
            {
                lines.append("<a href=\"\(escaped)\" style=\"\(style)\">\(label)</a>")
                style = otherLinks
                action = nil
            } else {
                lines.append("<a href=\"\(escaped)\">\(escaped)</a>")
            }
        }
        return html
    }

    private func takeLabel(from lines: inout [String]) -> String? {
        guard let last = lines.last, last.hasSuffix(":"), !last.contains(". "),
            (3...Self.labelLimit).contains(last.count)
        else { return nil }
        return String(lines.removeLast().dropLast(last.hasSuffix(" :") ? 2 : 1))
    }

    private static func paragraph(_ lines: [String]) -> String {
        lines.isEmpty ? "" : "<p>\(lines.joined(separator: "<br>\n"))</p>\n"
    }
}
