internal import APIKit
internal import APIRoutes
internal import Domain
internal import HTTPTypes
internal import Hummingbird
internal import NIOCore

/// The result of a page handler.
struct PageReply: Sendable {
    enum Kind: Sendable {
        case content(PageContent)
        /// A redirect, typically after a completed form submission.
        case redirect(String)
        /// A stream of live updates that lasts until the browser disconnects.
        case feed(Feed)
        /// Any other response, such as an image or a download.
        case other(Response)
    }

    var kind: Kind
    /// The change to the session cookie, for signing in or out.
    var cookie = Visitor.CookieChange.keep
    /// Header fields that replace the usual ones.
    var headers = HTTPFields()

    /// The same reply, for a page that shows a secret and must not stay in the browser's cache.
    var uncached: PageReply {
        var reply = self
        reply.headers[.cacheControl] = "no-store"
        return reply
    }

    /// Returns a reply that renders a template.
    ///
    /// - Parameters:
    ///   - template: The template's name, without `.mustache`.
    ///   - view: The template's data.
    ///   - title: The document title.
    ///   - about: One or two sentences for link previews; nil for private pages.
    ///   - form: The form, if the handler has modified it.
    ///   - refreshSeconds: See ``PageContent/refreshSeconds``.
    static func page(
        _ template: String,
        _ view: any Sendable = NoView(),
        title: String,
        about: String? = nil,
        status: HTTPResponse.Status = .ok,
        form: Form? = nil,
        feed: String? = nil,
        style: String? = nil,
        refreshSeconds: Int? = nil
    ) -> PageReply {
        let content = PageContent(
            template: template,
            view: view,
            title: title,
            about: about,
            status: status,
            form: form,
            feed: feed,
            style: style,
            refreshSeconds: refreshSeconds
        )
        return PageReply(kind: .content(content))
    }

    /// Returns a redirect to another page of this site.
    static func redirect(_ address: String) -> PageReply { PageReply(kind: .redirect(address)) }

    static func feed(_ feed: Feed) -> PageReply { PageReply(kind: .feed(feed)) }

    static func other(_ response: Response) -> PageReply { PageReply(kind: .other(response)) }
}

/// The view of a template that needs no data.
struct NoView: Sendable {}

/// The content between a page's header and footer.
struct PageContent: Sendable {
    var template: String
    var view: any Sendable
    var title: String
    var about: String?
    var status = HTTPResponse.Status.ok
    var form: Form?
    /// The URL of the page's live updates: server-sent events named after the elements with `data-live`.
    var feed: String?
    /// A CSS class for the body element.
    var style: String?
    /// The delay after which the browser reloads the page. Works without JavaScript.
    var refreshSeconds: Int?
    /// The URL that the browser opens at once, in place of a reload.
    var forwardURL: String?
    var preview: LinkPreview?
    /// Receives the rendered page. See ``PopularPages``.
    var didRender: (@Sendable (ByteBuffer, HTTPFields) -> Void)?
}
