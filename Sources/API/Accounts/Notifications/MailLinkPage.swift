import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// The landing page of a link in an email. It looks like the other pages but uses no session: its URL contains a token.
struct MailLinkPage: Sendable {
    private let template: String
    private let view: any Sendable
    private let title: String
    private var isTestMode = false
    private var site = SiteIdentity.unnamed
    private let language = PageLanguage.current

    private init(_ template: String, _ view: any Sendable = NoView(), title: String) {
        self.template = template
        self.view = view
        self.title = title
    }

    /// Returns a page in the language of the request.
    static func translated(for request: Request, _ make: () -> MailLinkPage) -> MailLinkPage {
        PageLanguage.$current.withValue(PageLanguage.of(request)) { make() }
    }

    /// Returns the page with the site's branding and, in test mode, its notice.
    func framed(by platform: Platform) async -> MailLinkPage {
        var page = self
        page.isTestMode = platform.payments.ledger.lastKnownMode == .test
        page.site = await platform.siteIdentity()
        return page
    }

    var response: Response { PageLanguage.$current.withValue(language) { render() } }

    private func render() -> Response {
        let content = PageContent(template: template, view: view, title: title)
        var headers = PageDispatcher.headers
        headers[.cacheControl] = "no-store"
        // The URL contains a token and must not leak.
        headers[.referrerPolicy] = "no-referrer"
        headers[.contentLanguage] = language.rawValue
        var frame = PageFrame(content, brand: PageBrand(site))
        frame.isTestMode = isTestMode
        return Response(status: .ok, headers: headers, body: .init(byteBuffer: frame.text))
    }
}

extension Reply where Result == MailLinkPage {
    static var page: Reply {
        let success = ResponseDescription(
            status: 200,
            about: "An HTML page.",
            schema: .string(),
            mediaType: "text/html"
        )
        return Reply([success]) { page, _ in page.response }
    }
}

extension Reply where Result == MailLinkPage? {
    /// 204, or a page for a browser.
    static var nothingOrPage: Reply {
        let done = ResponseDescription(status: 204, about: "Success.")
        return Reply([done] + Reply<MailLinkPage>.page.responses) { page, _ in
            page?.response ?? Response(status: .noContent)
        }
    }
}

extension MailLinkPage {
    private struct TokenView { let token: String }

    /// Asks the user to confirm unsubscribing, or to undo it. The first form has no action, so it posts to the page's
    /// own URL.
    static func unsubscribe(_ token: String) -> MailLinkPage {
        MailLinkPage("unsubscribe", TokenView(token: token), title: tr("Unsubscribe from these emails?"))
    }

    static func unsubscribed(_ token: String) -> MailLinkPage {
        let undo = ResultView.Link("/v1/unsubscribe/\(token)", tr("Undo this"))
        return result(tr("You have unsubscribed"), tr("You will no longer receive emails of this kind."), [undo])
    }

    static var resubscribed: MailLinkPage {
        result(tr("You have subscribed again"), tr("You will receive emails of this kind again."), [])
    }

    private static func result(_ title: String, _ text: String, _ links: [ResultView.Link]) -> MailLinkPage {
        let view = ResultView(.lit, title, text, [.init("/", tr("Go to the home page"))] + links)
        return MailLinkPage("answer", view, title: title)
    }

    /// Prompts for a new password. The token is in the URL fragment, which browsers do not send to servers. A script,
    /// or the user, copies it into the form.
    static var passwordReset: MailLinkPage { MailLinkPage("new-password", title: tr("Choose a new password")) }
}
