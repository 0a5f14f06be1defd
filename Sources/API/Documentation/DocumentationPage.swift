import APIRequestHandling
import APISiteServices
import HTTPTypes
import NIOCore

/// The API reference as one HTML page, without scripts or external resources.
struct DocumentationPage {
    let chapters: [APIChapter]

    /// Allows only this page's inline style sheet.
    static let contentSecurityPolicy: String = {
        let hash = Base64.encodePadded(SHA256Digest.of(ByteBuffer(string: style)))
        return
            "default-src 'none'; style-src 'sha256-\(hash)'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
    }()

    var html: String {
        var page = HTMLText()
        page.raw("<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\">")
        page.raw("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"><title>Gala API</title>")
        page.raw("<style>\(Self.style)</style></head><body><a class=\"skip\" href=\"#main\">Skip to the text</a>")
        page.raw("<header><h1>Gala API</h1>")
        page.raw("<p>Donations and events. Machine-readable: <a href=\"/openapi.json\">/openapi.json</a>. ")
        page.raw("The examples use two variables: a node's URL and an access token.</p>")
        page.code("GALA=http://127.0.0.1:7001\nTOKEN=eyJhbGciOi…")
        page.raw("</header>")
        writeContents(&page)
        page.raw("<main id=\"main\">")
        for section in Overview.sections {
            page.raw("<section id=\"\(Self.anchor(section.title))\">")
            page.element("h2", section.title)
            page.paragraphs(section.text)
            page.raw("</section>")
        }
        for chapter in chapters { write(chapter, &page) }
        writeProblems(&page)
        page.raw("</main></body></html>\n")
        return page.text
    }

    private func writeContents(_ page: inout HTMLText) {
        page.raw("<nav aria-label=\"Contents\"><ul>")
        for section in Overview.sections { page.link("#" + Self.anchor(section.title), section.title, in: "li") }
        page.raw("</ul>")
        for chapter in chapters {
            page.raw("<details><summary>")
            page.escaped(chapter.title)
            page.raw("</summary><ul>")
            for operation in chapter.operations {
                page.link("#" + operation.id, "\(operation.method.rawValue) \(operation.path)", in: "li")
            }
            for webhook in chapter.webhooks { page.link("#" + webhook.id, webhook.type, in: "li") }
            page.raw("</ul></details>")
        }
        page.raw("<ul>")
        page.link("#problems", "Problems", in: "li")
        page.raw("</ul></nav>")
    }

    // MARK: Chapters

    private func write(_ chapter: APIChapter, _ page: inout HTMLText) {
        page.raw("<section id=\"\(Self.anchor(chapter.title))\">")
        page.element("h2", chapter.title)
        page.paragraphs(chapter.about)
        for operation in chapter.operations { write(operation, &page) }
        if !chapter.webhooks.isEmpty { write(chapter.webhooks, &page) }
        page.raw("</section>")
    }

    private func write(_ webhooks: [WebhookDescription], _ page: inout HTMLText) {
        let headers = WebhookDescription.headers.map { Row(name: $0, kind: "text", about: $1, isRequired: true) }
        page.raw("<article><h3>All requests</h3>")
        page.table("Headers", headers)
        page.raw("</article>")
        for webhook in webhooks {
            page.raw("<article id=\"\(webhook.id)\">")
            page.element("h3", "`\(webhook.type)`")
            page.paragraphs(webhook.summary)
            page.table("Body", Self.rows(webhook.body))
            page.raw("</article>")
        }
    }

    private func write(_ operation: Operation, _ page: inout HTMLText) {
        page.raw(
            "<article id=\"\(operation.id)\"><h3><span class=\"method\">\(operation.method.rawValue)</span> <code>"
        )
        page.escaped(operation.path)
        page.raw("</code></h3>")
        page.paragraphs(operation.summary)
        page.paragraphs(operation.details)
        page.element("p", operation.access.audience, class: "who")
        if !operation.keyScopes.isEmpty {
            let scopes = operation.keyScopeNames.map { "`\($0)`" }.joined(separator: " or ")
            page.element("p", "Also for API keys with the scope \(scopes).", class: "who")
        }
        page.code(operation.example)
        let parameters = operation.inputs.map { input in
            Row(name: input.name, kind: input.schema.words, about: input.about, isRequired: input.isRequired)
        }
        page.table("Parameters and headers", parameters)
        if let body = operation.body {
            page.table("Body, at most \(body.bytesLimit) bytes", Self.rows(body.describe().schema))
        }
        for response in operation.responses {
            page.table(
                "Response \(response.status)",
                about: response.about,
                response.schema.map { Self.rows($0) } ?? []
            )
        }
        page.raw("<h4>Problems</h4><p class=\"problems\">")
        for kind in operation.allProblems {
            page.raw("<a href=\"#problem-\(kind.code)\">\(kind.status)&nbsp;\(kind.code)</a> ")
        }
        page.raw("</p></article>")
    }

    struct Row {
        let name: String
        let kind: String
        let about: String
        let isRequired: Bool
    }

    /// Returns a row for each member of a schema, including those of nested objects, to a depth of four.
    private static func rows(_ schema: Schema, under path: String = "", depth: Int = 0) -> [Row] {
        guard depth < 4 else { return [] }
        return schema.membersWithin.flatMap { member in
            let name = path + member.name
            let row = Row(
                name: name,
                kind: member.schema.words,
                about: member.schema.about,
                isRequired: member.isRequired
            )
            return [row] + rows(member.schema, under: name + ".", depth: depth + 1)
        }
    }

    private func writeProblems(_ page: inout HTMLText) {
        let kinds = Set(chapters.flatMap(\.operations).flatMap(\.allProblems)).sorted { $0.code < $1.code }
        page.raw("<section id=\"problems\"><h2>Problems</h2><dl>")
        for kind in kinds {
            page.raw("<dt id=\"problem-\(kind.code)\"><code>\(kind.code)</code> \(kind.status)</dt>")
            page.element("dd", kind.title)
        }
        page.raw("</dl></section>")
    }

    /// Converts a heading to a fragment identifier.
    private static func anchor(_ title: String) -> String {
        title.lowercased().split { !$0.isLetter && !$0.isNumber }.joined(separator: "-")
    }
}

extension Access {
    fileprivate var audience: String {
        switch self {
        case .nobody: "No token required."
        case .optional: "No token required. If one is sent, it must be valid."
        case .users: "Requires an authenticated user."
        case .sessions: "For authenticated users, but not operator accounts."
        case .admins: "For admins."
        }
    }
}

extension Operation {
    /// An example request as a curl command.
    fileprivate var example: String {
        var address = path
        for name in pathNames {
            address = address.replacing("{\(name)}", with: texts[name] == nil ? "7209164718215168" : "…")
        }
        var lines = ["curl \"$GALA\(address)\""]
        if method != .get, !(method == .post && body != nil) {
            lines[0] = "curl -X \(method.rawValue) \"$GALA\(address)\""
        }
        if access != .nobody, access != .optional { lines.append("-H \"Authorization: Bearer $TOKEN\"") }
        if key == .required { lines.append("-H 'Idempotency-Key: 5f2c9e'") }
        if hasVersion { lines.append("-H 'If-Match: \"116823110451200000\"'") }
        for header in headers { lines.append("-H '\(header.name): …'") }
        if let body {
            lines.append("-H 'Content-Type: \(body.mediaType)'")
            let example = body.describe().example
            if case .string(let text) = example, body.mediaType != "application/json" {
                lines.append("--data-binary '\(text)'")
            } else {
                lines.append("-d '\(String(buffer: JSON(example).text))'")
            }
        }
        return lines.joined(separator: " \\\n  ")
    }
}
