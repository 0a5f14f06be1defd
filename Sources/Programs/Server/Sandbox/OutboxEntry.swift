import FoundationEssentials
import MailParsing

/// An outbox item with its decoded content, as served in JSON and HTML.
struct OutboxEntry: Encodable {
    let id: String
    let kind: OutboxItem.Kind
    let receivedAt: Date
    let bytes: Int
    let from: String?
    let to: [String]?
    let subject: String?
    let path: String?
    /// Keyed by lowercase name. Repeated fields are joined with newlines.
    let headers: [String: String]
    /// A mail's text, a post's body.
    let text: String
    /// URLs found in a mail.
    let links: [String]

    init(_ item: OutboxItem, content: [UInt8]) {
        id = item.id
        kind = item.details.kind
        receivedAt = item.receivedAt
        bytes = item.bytes
        from = item.details.from
        to = item.details.to
        subject = item.details.subject
        path = item.details.path
        guard item.details.kind == .mail else {
            headers = item.details.headers ?? [:]
            text = String(decoding: content, as: UTF8.self)
            links = []
            return
        }
        let mail = MailPart(content)
        headers = Dictionary(mail.fields.map { ($0.name.lowercased(), $0.value) }) { $0 + "\n" + $1 }
        let texts = mail.leaves.filter { !$0.isAttachment && !$0.text.isEmpty }
        let plain = texts.first { $0.mediaType != "text/html" }?.text
        let html = texts.first { $0.mediaType == "text/html" }?.text ?? ""
        text = plain ?? MailLinks.withoutTags(html)
        links = MailLinks.find(text: plain ?? "", html: html)
    }
}

/// A page of the outbox, newest first.
struct OutboxList: Encodable {
    let items: [OutboxEntry]
    /// The `?cursor=` of the next page; nil on the last page.
    let nextCursor: String?
}
