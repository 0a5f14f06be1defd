import Domain
import FoundationEssentials
import GalaText

/// Renders the outbox as HTML. All external text is escaped.
enum OutboxPage {
    /// Renders a page of items with a link to older ones.
    static func list(_ list: OutboxList, _ filter: OutboxFilter) -> String {
        var rows = ""
        for entry in list.items {
            let about = entry.subject ?? String(entry.text.prefix(120))
            rows += """
                <tr><td><time>\(time(entry.receivedAt))</time></td><td>\(entry.kind.rawValue)</td>\
                <td>\((entry.to?.joined(separator: ", ") ?? entry.path ?? "").htmlEscaped)</td>\
                <td><a href="/outbox/\(entry.id)">\((about.isEmpty ? "(nothing)" : about).htmlEscaped)</a></td></tr>

                """
        }
        let table = """
            <table><thead><tr><th>received</th><th>kind</th><th>to</th><th>subject</th></tr></thead>
            <tbody>
            \(rows)</tbody></table>
            """
        let empty =
            "<p>Nothing here yet. Mails to the SMTP port and posts to /sms, /push and /hooks/NAME appear here, as do "
            + "Twilio and Web Push messages.</p>"
        var more = ""
        if let cursor = list.nextCursor {
            var query = "cursor=\(cursor)&limit=\(filter.limit)"
            if let kind = filter.kind { query += "&kind=\(kind.rawValue)" }
            if let to = filter.to { query += "&to=\(encode(to))" }
            more = "<p><a href=\"/outbox?\(query.htmlEscaped)\">Older</a></p>"
        }
        return page(
            "Outbox",
            """
            <form action="/outbox"><label>Mails to <input name="to" type="text" value="\((filter.to ?? "").htmlEscaped)"></label>
            <button>Show</button> <a href="/outbox">All</a></form>
            \(list.items.isEmpty ? empty : table)
            \(more)
            """
        )
    }

    /// One mail or post.
    static func entry(_ entry: OutboxEntry, source: [UInt8]) -> String {
        var fields: [(String, String)] = [("received", time(entry.receivedAt)), ("kind", entry.kind.rawValue)]
        if let from = entry.from { fields.append(("from", from)) }
        if let to = entry.to { fields.append(("to", to.joined(separator: ", "))) }
        if let path = entry.path { fields.append(("path", path)) }
        if entry.kind != .mail { fields += entry.headers.sorted { $0.key < $1.key }.map { ($0.key, $0.value) } }
        let list = fields.map { "<dt>\($0.0.htmlEscaped)</dt><dd>\($0.1.htmlEscaped)</dd>" }.joined(separator: "\n")
        let links = entry.links.map { link in
            "<li><a href=\"\(link.htmlEscaped)\" rel=\"noreferrer\">\(link.htmlEscaped)</a></li>"
        }
        let source = """
            <h2>Source</h2>
            <p><a href="/outbox/\(entry.id)/source">as it came</a>, \(entry.bytes) bytes</p>
            <pre>\(String(decoding: source.prefix(200_000), as: UTF8.self).htmlEscaped)</pre>
            """
        return page(
            entry.subject ?? entry.path ?? "Outbox",
            """
            <p><a href="/outbox">Outbox</a></p>
            <dl>\(list)</dl>
            <pre class="text">\(entry.text.htmlEscaped)</pre>
            \(links.isEmpty ? "" : "<h2>Links</h2>\n<ul>\(links.joined(separator: "\n"))</ul>")
            \(entry.kind == .mail ? source : "")
            """
        )
    }

    private static func page(_ title: String, _ body: String) -> String {
        """
        <!doctype html>
        <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
        <title>\(title.htmlEscaped)</title>
        <style>
        :root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif }
        body { max-width: 70rem; margin: 1rem auto; padding: 0 1rem }
        table { border-collapse: collapse; width: 100% }
        th, td { text-align: left; padding: .3rem .8rem .3rem 0; border-bottom: 1px solid #8886; overflow-wrap: anywhere }
        dl { display: grid; grid-template-columns: max-content 1fr; gap: .2rem 1rem }
        dd { margin: 0; overflow-wrap: anywhere }
        pre { white-space: pre-wrap; overflow-wrap: anywhere; border: 1px solid #8886; padding: 1rem }
        .text { font: inherit }
        </style></head>
        <body><h1>\(title.htmlEscaped)</h1>
        \(body)
        </body></html>

        """
    }

    private static func time(_ date: Date) -> String { date.formatted(.iso8601) }

    /// Percent-encodes a query value.
    private static func encode(_ text: String) -> String {
        PercentEncoding.encode(text.utf8, allowing: .alphanumerics)
    }
}
