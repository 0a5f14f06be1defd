import APIRequestHandling
import APISiteServices
import HTTPTypes
import NIOCore
import PDF

/// An invoice as one HTML page to print or to save, without scripts or external resources.
struct InvoicePage {
    let document: InvoiceDocument
    let isTestMode: Bool

    /// The policy allows only the page's inline style sheet.
    static let headers: HTTPFields = {
        let hash = Base64.encodePadded(SHA256Digest.of(ByteBuffer(string: style)))
        let policy =
            "default-src 'none'; style-src 'sha256-\(hash)'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
        return [
            .contentType: "text/html; charset=utf-8", .cacheControl: "no-store", .xContentTypeOptions: "nosniff",
            .contentSecurityPolicy: policy,
        ]
    }()

    var html: String {
        let language = document.language
        let title = document.title.htmlEscaped
        let facts = document.facts.map {
            "<dt>\($0.name.htmlEscaped)</dt><dd><bdi>\($0.value.htmlEscaped)</bdi></dd>"
        }
        let rows = document.lines.map { line in
            let name = line.name.htmlEscaped
            let amount = line.amount.text(in: language).htmlEscaped
            return "<tr\(line.isSum ? " class=\"sum\"" : "")><th scope=\"row\">\(name)</th><td>\(amount)</td></tr>"
        }
        let letterhead = document.letterhead
        let lines = letterhead.lines.map { "<br><bdi>\($0.htmlEscaped)</bdi>" }.joined()
        let notice = isTestMode ? "<p class=\"test\">\(language.testNotice)</p>" : ""
        return """
            <!doctype html>
            <html lang="\(language.rawValue)">
            <head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
            <title>\(title)</title><style>\(Self.style)</style></head>
            <body><main>\(notice)
            <p><strong><bdi>\(letterhead.name.htmlEscaped)</bdi></strong>\(lines)</p>
            <h1>\(title)</h1>
            <dl>\(facts.joined(separator: "\n"))</dl>
            <table>
            <thead><tr><th scope="col">\(document.columns.item)</th><th scope="col">\(document.columns.amount)</th></tr></thead>
            <tbody>\(rows.joined(separator: "\n"))</tbody>
            </table>
            <p>\(document.note.htmlEscaped)</p>
            </main>
            <footer><bdi>\(letterhead.name.htmlEscaped)</bdi> · \(letterhead.site.htmlEscaped)</footer>
            </body></html>

            """
    }

    private static let style = """
        body{max-width:42rem;margin:0 auto;padding:1.5rem 1rem;font:1rem/1.5 system-ui,sans-serif;color:#12303a;\
        background:#fff;overflow-wrap:anywhere}\
        h1{font-size:1.9rem;line-height:1.2}\
        dl{display:grid;grid-template-columns:minmax(6rem,max-content) 1fr;gap:.4rem 1.5rem;margin:1.5rem 0 2rem}\
        dt,thead,footer,table+p{color:#48616a}dd{margin:0}\
        table{width:100%;border-collapse:collapse}\
        th,td{padding:.5rem 0;border-bottom:1px solid #d3dad4;font-weight:400;text-align:left}\
        td,th+th{padding-left:1rem;text-align:right;white-space:nowrap;font-variant-numeric:tabular-nums}\
        .sum>*{font-weight:700}.test{padding:.5rem .75rem;border:2px solid;font-weight:700}\
        footer{margin-top:3rem;font-size:.85rem}\
        @page{margin:2cm}@media print{body{max-width:none;padding:0}}
        """
}
