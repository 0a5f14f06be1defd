import APIRequestHandling
import APISiteServices
package import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

/// Turns a handler's reply, or its error, into a response.
extension PageDispatcher {
    /// Renders an error as a page.
    func problem(_ error: any Error, _ request: Request, _ context: APIContext) async -> Response {
        await translating(request) { await problem(error, request, context, sessions.visitor(of: request)) }
    }

    func problem(
        _ error: any Error,
        _ request: Request,
        _ context: APIContext,
        _ visitor: Visitor,
        typed: [String] = []
    ) async -> Response {
        let problem = Problem.of(error)
        problem.log(because: error, to: context.logger, requestID: context.requestID)
        var view = ProblemView(problem, request, requestID: context.requestID)
        view.typed = typed
        var content = PageContent(template: "problem", view: view, title: view.headline, status: problem.status)
        if problem.isTransient, request.isRead { content.refreshSeconds = 3 }
        let call = PageCall(
            request: request,
            context: context,
            visitor: visitor,
            form: Form(for: visitor),
            query: [:]
        )
        // A new scope, so that a refusal shows nothing of what the handler has read.
        var response = await PageScope(site: site).bind {
            await self.response(PageReply(kind: .content(content)), call)
        }
        for name in [HTTPField.Name.retryAfter, .allow] { response.headers[name] = problem.headers[name] }
        response.headers[.cacheControl] = "no-store"
        return response
    }

    func response(_ reply: PageReply, _ call: PageCall) async -> Response {
        var response: Response
        switch reply.kind {
        case .content(let content): response = await page(content, call, signedInAs: reply.signedInName)
        case .redirect(let address):
            response = Response(status: .seeOther, headers: [.location: address, .cacheControl: "no-store"])
        case .feed(let feed):
            // The body is written after this task-local state has ended.
            let scope = PageScope.current
            let language = PageLanguage.current
            let scoped = feed.running { body in
                try await PageLanguage.$current.withValue(language) { try await scope.bind(body) }
            }
            response = scoped.ending(with: call.visitor.caller, sessions.sessions.authentication).response(
                ReplyContext(request: call.request, budget: bodies.budget, close: call.context.closeConnection)
            )
        case .other(let other): response = other
        }
        for field in reply.headers { response.headers[field.name] = field.value }
        let change = if case .keep = reply.cookie { call.visitor.cookie } else { reply.cookie }
        if let cookie = sessions.header(change) { response.headers.append(HTTPField(name: .setCookie, value: cookie)) }
        return response
    }

    private func page(_ content: PageContent, _ call: PageCall, signedInAs name: String?) async -> Response {
        // Other visitors get a shared page too, so its links must not repeat this one's query.
        let query = call.request.isRead && content.didRender == nil ? call.request.uri.query : nil
        let returnPath = call.request.uri.path + (query.map { "?" + $0 } ?? "")
        let scope = PageScope.current
        var frame = PageFrame(
            title: content.title,
            about: content.about,
            address: call.request.uri.path,
            style: content.style,
            feed: content.feed,
            assets: PageAssets.root,
            form: content.form ?? call.form,
            viewer: call.visitor.caller.map { .init(name: call.visitor.name, isAdmin: $0.role == .admin) }
                ?? name.map { .init(name: $0, isAdmin: false) },
            signIn: returnPath.hasPrefix("/sign-") || returnPath == "/"
                ? "/sign-in" : "/sign-in?next=" + URLText.encoded(returnPath),
            brand: PageBrand(scope.site, host: scope.host),
            template: content.template,
            page: content.view,
            preview: content.preview,
            isTestMode: hasSite && platform?.payments.ledger.lastKnownMode == .test,
            hasSite: hasSite,
            scope: PageFrame.Scope(scope),
            languages: PageLanguage.isNegotiated && call.request.isRead ? LanguageLink.all(keeping: query) : []
        )
        if let platform {
            let context = MenuContext(platform: platform, actor: try? call.actor(), site: scope.site, scope: scope)
            async let navigation = PageNavigation.make(context, call, hasSite: hasSite)
            if let pageHeaders {
                frame.header = await pageHeaders.header(for: call.visitor.caller, on: scope.site) {
                    content.status.code < 500 ? await inspector.report().isAvailable : false
                }
            }
            if hasSite, !call.isSignedIn, sessions.hasGuestPage(call.request) {
                frame.header.workspace = MenuLink(address: "/me/gifts", text: tr("Your page"))
            }
            frame.navigation = await navigation
        }
        var headers = Self.headers
        headers[.contentLanguage] = frame.language
        if let seconds = content.refreshSeconds { headers[.refresh] = "\(seconds)" }
        if let url = content.forwardURL { headers[.refresh] = "0; url=\(url)" }
        let text = frame.text
        content.didRender?(text, headers)
        return Response(status: content.status, headers: headers, body: .init(byteBuffer: text))
    }
}

extension HTTPField.Name {
    package static let referrerPolicy = HTTPField.Name("Referrer-Policy") ?? .server
    fileprivate static let refresh = HTTPField.Name("Refresh") ?? .server
}
