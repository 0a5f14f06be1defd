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

/// The root template context. The view is in `page`, and its names take precedence over the frame's.
struct PageFrame: Sendable {
    let title: String
    let about: String?
    /// The page's path, for link previews.
    let address: String
    let style: String?
    let feed: String?
    /// The URL prefix of styles, scripts and images.
    let assets: String
    let form: Form
    /// Nil if the visitor is not signed in.
    let viewer: Viewer?
    /// The URL of the sign-in page, with a return to this page.
    let signIn: String
    /// Nil if the cluster status is not available.
    let cluster: ClusterStatusLine?
    let template: String
    let page: any Sendable
    var preview: LinkPreview?
    var isTestMode = false
    /// The count beside the inbox in ``AccountNav``; nil if there is nothing to show.
    var unreadNotifications: String?
    /// The language switch; empty if the page exists only in English.
    var languages: [LanguageLink] = []
    let language = PageLanguage.current.rawValue

    struct Viewer: Sendable {
        let name: String
        let isAdmin: Bool
    }
}

extension PageFrame {
    /// Creates the frame for an anonymous visitor.
    init(_ content: PageContent) {
        self.init(
            title: content.title,
            about: nil,
            address: "/",
            style: content.style,
            feed: nil,
            assets: PageAssets.root,
            form: Form(for: .nobody),
            viewer: nil,
            signIn: "/sign-in",
            cluster: nil,
            template: content.template,
            page: content.view
        )
    }

    /// The rendered HTML.
    var text: ByteBuffer { ByteBuffer(string: PageTemplates.render("layout", self)) }
}

/// The one-line node status in the footer of every page.
struct ClusterStatusLine: Sendable {
    struct Lamp: Sendable {
        let x: Int
        let y: Int
        let isOut: Bool
    }

    let lamps: [Lamp]
    let width: Int
    /// Half of `width`, for drawing the cord.
    let half: Int
    let words: String

    init(_ report: ClusterReport) {
        let count = report.nodes.count
        let down = report.nodes.count { $0.state == .down }
        width = 6 + 18 * max(1, count)
        half = width / 2
        lamps = report.nodes.enumerated().map { index, node in
            let isAtEnd = index == 0 || index == count - 1
            return Lamp(x: 12 + 18 * index, y: isAtEnd ? 9 : 11, isOut: node.state == .down)
        }
        let (all, up) = (CountText.number(Int64(count)), CountText.number(Int64(count - down)))
        if down == 0 {
            words = count == 1 ? tr("The server works.") : tr("All \(all) servers work.")
        } else {
            words = CountText.capital(tr("\(up) of \(all) servers work."))
        }
    }
}
