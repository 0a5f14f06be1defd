import APISiteServices
package import NIOCore

/// The root template context. The view is in `page`, and its names take precedence over the frame's.
package struct PageFrame: Sendable {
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
    let brand: PageBrand
    let template: String
    let page: any Sendable
    var preview: LinkPreview?
    package var isTestMode = false
    /// False hides the links to pages that only the site has.
    var hasSite = true
    var header = PageHeader()
    var navigation = PageNavigation()
    var scope: Scope?
    /// The language switch; empty if the page exists only in English.
    var languages: [LanguageLink] = []
    let language = PageLanguage.current.rawValue

    struct Viewer: Sendable {
        let name: String
        let isAdmin: Bool
    }

    /// The ``PageScope`` of an organizer's page, for the links in its template.
    struct Scope: Sendable {
        let name: String
        /// The prefix of the organization's pages.
        let home: String
        let event: String?
        let isManager: Bool

        init?(_ scope: PageScope) {
            guard let workspace = scope.workspace else { return nil }
            name = workspace.name
            home = "/organizations/\(workspace.id)"
            event = scope.event?.id.description
            isManager = workspace.role ?? .member >= .manager
        }
    }
}

extension PageFrame {
    /// Creates a frame that knows nothing about the visitor, except whether they are signed in.
    package init(_ content: PageContent, brand: PageBrand, isSignedIn: Bool = false) {
        self.init(
            title: content.title,
            about: nil,
            address: "/",
            style: content.style,
            feed: nil,
            assets: PageAssets.root,
            form: content.form ?? Form(for: .nobody),
            viewer: isSignedIn ? Viewer(name: "", isAdmin: false) : nil,
            signIn: "/sign-in",
            brand: brand,
            template: content.template,
            page: content.view
        )
    }

    /// The rendered HTML.
    package var text: ByteBuffer { ByteBuffer(string: PageTemplates.render("layout", self)) }

    /// The rendered content, without header and footer.
    package var contentText: ByteBuffer { ByteBuffer(string: PageTemplates.render("content", self)) }
}
