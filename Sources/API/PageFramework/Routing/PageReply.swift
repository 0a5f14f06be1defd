package import APIRequestHandling
package import HTTPTypes
package import Hummingbird
package import NIOCore

/// The result of a page handler.
package struct PageReply: Sendable {
    package enum Kind: Sendable {
        case content(PageContent)
        /// A redirect, typically after a completed form submission.
        case redirect(String)
        /// A stream of live updates that lasts until the browser disconnects.
        case feed(Feed)
        /// Any other response, such as an image or a download.
        case other(Response)
    }

    package var kind: Kind
    /// The change to the session cookie, for signing in or out.
    package var cookie: Visitor.CookieChange
    /// Header fields that replace the usual ones.
    var headers = HTTPFields()
    /// The name of the user whom this reply signs in, for the header of its page.
    var signedInName: String?

    package init(kind: Kind, cookie: Visitor.CookieChange = .keep) {
        self.cookie = cookie
        self.kind = kind
    }

    /// The same reply, for a page that shows a secret and must not stay in the browser's cache.
    package var uncached: PageReply {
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
    package static func page(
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
    package static func redirect(_ address: String) -> PageReply { PageReply(kind: .redirect(address)) }

    package static func feed(_ feed: Feed) -> PageReply { PageReply(kind: .feed(feed)) }

    package static func other(_ response: Response) -> PageReply { PageReply(kind: .other(response)) }
}

/// The view of a template that needs no data.
package struct NoView: Sendable {
    package init() {}
}

/// The content between a page's header and footer.
package struct PageContent: Sendable {
    package var template: String
    package var view: any Sendable
    package var title: String
    var about: String?
    package var status: HTTPResponse.Status
    package var form: Form?
    /// The URL of the page's live updates: server-sent events named after the elements with `data-live`.
    var feed: String?
    /// A CSS class for the body element.
    package var style: String?
    /// The delay after which the browser reloads the page. Works without JavaScript.
    var refreshSeconds: Int?
    /// The URL that the browser opens at once, in place of a reload.
    package var forwardURL: String?
    package var preview: LinkPreview?
    /// Receives the rendered page, to share it with other visitors.
    package var didRender: (@Sendable (ByteBuffer, HTTPFields) -> Void)?

    package init(
        template: String,
        view: any Sendable,
        title: String,
        about: String? = nil,
        status: HTTPResponse.Status = .ok,
        form: Form? = nil,
        feed: String? = nil,
        style: String? = nil,
        refreshSeconds: Int? = nil
    ) {
        self.template = template
        self.view = view
        self.title = title
        self.about = about
        self.status = status
        self.form = form
        self.feed = feed
        self.style = style
        self.refreshSeconds = refreshSeconds
    }
}
