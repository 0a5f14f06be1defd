package import APIRequestHandling
package import APISiteServices
import HTTPTypes
package import Hummingbird
import KVStore
import NIOCore

/// Runs the requests for web pages. It does what all pages share, so a ``PageRoute`` supplies only two handlers: `show`
/// for reading the page, and `send` for its form.
///
///     visitor, language, rate limit ─┬─ read ──▶ access ──▶ show ──▶ layout
///                                    └─ form ──▶ origin, size, access, CSRF token ──▶ send ──▶ its reply
///                                                                                      └─ refused ──▶ show
///
/// A handler gets a ``PageCall`` and returns a ``PageReply``, such as content, a redirect or a feed. The dispatcher
/// renders content inside the ``PageFrame``, and adds the security headers and the session's cookie.
///
/// - A visitor who has to sign in is redirected to the sign-in page, which leads back to this page.
/// - Only the forms of a signed-in visitor need a CSRF token. For other visitors, the check of the origin suffices.
/// - If an action needs a recent login, ``LoginConfirmation`` asks for the password.
/// - If a form is refused (``FormRejection``), `show` renders the page again with the visitor's entries and the errors.
///   A route without `show` responds with a 403 problem page instead, which does not list the errors.
/// - Any other error is rendered as a problem page, which shows nothing that the handler has read.
/// - A response is private if it sets a cookie or its request has one, even if its handler has made it public.
///
/// The JSON API does not pass through here: see `Route`.
package struct PageDispatcher: Sendable {
    static let formBytesLimit = MultipartForm.textBytesLimit
    private static let publicFormBytesLimit = 64 << 10
    private static let maxFormFields = 10_000
    /// The content security policy: same-origin resources only, and no inline scripts or styles.
    private static let policy =
        "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; "
        + "manifest-src 'self'; base-uri 'none'; frame-ancestors 'none'"

    /// The response headers of every page.
    package static let headers: HTTPFields = [
        .contentType: "text/html; charset=utf-8",
        // Cached for the back button, so that a form keeps its attempt id; revalidated otherwise.
        .cacheControl: "private, no-cache",
        .pagePolicy: policy, .noSniff: "nosniff", .referrerPolicy: "same-origin",
    ]

    package let sessions: PageSessions
    let inspector: any ClusterInspector
    let bodies: RequestBodies
    /// Shared with the API, so page and API requests count against the same limit.
    let limit: UserRateLimit
    private let guests: GuestAdmission?
    /// Nil on a node without a platform.
    let platform: Platform?
    let pageHeaders: PageHeaders?
    let hasSite: Bool

    package init(
        sessions: PageSessions,
        inspector: any ClusterInspector,
        bodies: RequestBodies,
        limit: UserRateLimit,
        guests: GuestAdmission?,
        platform: Platform?,
        hasSite: Bool
    ) {
        self.sessions = sessions
        self.inspector = inspector
        self.bodies = bodies
        self.limit = limit
        self.guests = guests
        self.platform = platform
        self.hasSite = hasSite
        pageHeaders = hasSite ? platform.map(PageHeaders.init) : nil
        if hasSite { PageTemplates.warmUp }
    }

    // MARK: Pages

    /// Handles a page request. Never throws: errors are rendered as pages.
    package func respond(to route: PageRoute, _ request: Request, _ context: APIContext) async -> Response {
        var response: Response = await PageScope(site: site, entries: route.menuEntries).bind {
            let visitor = await sessions.visitor(of: request)
            guard PageLanguage.isTranslated(route, for: visitor.caller) else {
                return await dispatch(route, request, context, visitor)
            }
            return await translating(request) { await dispatch(route, request, context, visitor) }
        }
        if request.headers.contains(.cookie) || response.headers.contains(.setCookie) {
            response.headers[.cacheControl] = Self.privateCaching(response.headers[.cacheControl])
        }
        return response
    }

    /// Returns a `Cache-Control` that excludes shared caches. They would pass on a response that depends on a visitor's
    /// cookies, or one that renews their session.
    private static func privateCaching(_ caching: String?) -> String {
        let directives = (caching ?? "").split { $0 == "," || $0 == " " }.filter { $0 != "public" }
        let isPrivate = directives.contains { $0 == "private" || $0 == "no-store" }
        return (isPrivate ? directives : ["private"] + directives).joined(separator: ", ")
    }

    var site: SiteIdentity {
        get async { await platform?.siteIdentity() ?? .unnamed }
    }

    /// Renders a response in the visitor's language, and remembers a language that the URL names.
    func translating(_ request: Request, _ render: () async -> Response) async -> Response {
        var response = await PageLanguage.$current.withValue(PageLanguage.of(request)) {
            await PageLanguage.$isNegotiated.withValue(true) { await render() }
        }
        response.headers.append(HTTPField(name: .vary, value: "Accept-Language, Cookie"))
        if let language = PageLanguage.switched(in: request) {
            let cookie = PageLanguage.cookie(language, isSecure: sessions.isSecure)
            response.headers.append(HTTPField(name: .setCookie, value: cookie))
        }
        return response
    }

    private func dispatch(
        _ route: PageRoute,
        _ request: Request,
        _ context: APIContext,
        _ visitor: Visitor
    ) async -> Response {
        await sessions.sessions.acting(as: visitor.caller, context) {
            guard request.isRead ? route.sharesReads : route.admitsGuests, let database = platform?.services.database
            else { return await handle(route, request, context, visitor) }
            return await ReadScope.run(on: database) { await handle(route, request, context, visitor) }
        }
    }

    private func handle(
        _ route: PageRoute,
        _ request: Request,
        _ context: APIContext,
        _ visitor: Visitor
    ) async -> Response {
        var context = context
        context.caller = visitor.caller
        do {
            if let guest = try await guests?.caller(for: route, request, context, sessions) { context.caller = guest }
            if let caller = context.caller {
                let allowance = limit.take(caller, request)
                guard allowance.isGranted else { throw Problem.rateLimited(allowance) }
            }
            guard try await enterAsManager(route, request, context, visitor) else {
                return try await serve(route, request, context, visitor)
            }
            return try await PageLanguage.$current.withValue(.english) {
                try await PageLanguage.$isNegotiated.withValue(false) {
                    try await serve(route, request, context, visitor)
                }
            }
        } catch {
            return await problem(error, request, context, visitor)
        }
    }

    /// If the visitor manages the organization that owns the page's record, enters its ``PageScope`` and returns true.
    private func enterAsManager(
        _ route: PageRoute,
        _ request: Request,
        _ context: APIContext,
        _ visitor: Visitor
    ) async throws -> Bool {
        guard let lookUp = route.organization, let platform, let actor = try? context.actor() else { return false }
        let call = PageCall(request: request, context: context, visitor: visitor, form: Form(for: visitor), query: [:])
        guard let organization = try await lookUp(call),
            let role = try await platform.services.database.snapshot().effectiveRole(of: actor.user, in: organization),
            role >= .manager
        else { return false }
        try await PageScope.enter(organization, call, platform)
        return true
    }

    private func serve(
        _ route: PageRoute,
        _ request: Request,
        _ context: APIContext,
        _ visitor: Visitor
    ) async throws -> Response {
        let query = URLText.fields(request.uri.query ?? "")
        if request.isRead {
            let suggested = query.filter { field in route.kept.contains { Form.name(field.key, isLike: $0) } }
            var call = PageCall(
                request: request,
                context: context,
                visitor: visitor,
                form: Form(for: visitor, suggested),
                query: query
            )
            call.form.fileBytesLimit = route.attachments?.bytesLimit
            FormDraft(names: route.drafted, request: request, isSecure: sessions.isSecure).restore(&call.form)
            guard let show = route.show else { throw Problem.notFound() }
            if let other = try signInRedirect(route.access, call) { return await response(other, call) }
            if let platform { try await PageScope.enterPath(of: call, platform) }
            return await response(try await confirmingLogin(call, show), call)
        }
        return try await handleSubmission(route, request, context, visitor, query)
    }

    /// Handles a form submission.
    private func handleSubmission(
        _ route: PageRoute,
        _ request: Request,
        _ context: APIContext,
        _ visitor: Visitor,
        _ query: [String: String]
    ) async throws -> Response {
        guard !PageSessions.isCrossSite(request) else { throw Problem.crossSiteForm }
        guard let send = route.send else { throw Problem.methodNotAllowed(allowed: [.get, .head]) }
        // Files are stored only for a visitor who is signed in.
        if let limit = route.multipartBytesLimit, request.mediaType == "multipart/form-data", visitor.caller == nil {
            if let sessionError = visitor.sessionError { throw sessionError }
            let text = try await MultipartForm.readText(of: request, limitBytes: limit, within: bodies.budget)
            var call = PageCall(
                request: request,
                context: context,
                visitor: visitor,
                form: Form(for: visitor, text.fields),
                query: query
            )
            call.uploads = text.files
            let signIn = InterruptedRequest.signInPage(for: call, to: route)
            return await response(signIn ?? .redirect("/sign-in?next=" + URLText.encoded(request.uri.path)), call)
        }
        let multipart = try await readFiles(route, request)
        defer { withExtendedLifetime(multipart) {} }
        var fields = multipart?.form.fields ?? [:]
        if multipart == nil {
            let held = try await bodies.read(request, limitBytes: Self.bytesLimit(of: route))
            guard held.buffer.readableBytesView.count(where: { $0 == UInt8(ascii: "&") }) < Self.maxFormFields else {
                throw Problem.malformed("The form has too many fields.")
            }
            fields = URLText.fields(String(buffer: held.buffer))
        }
        // The client may have sent its body slowly, so later reads need a new snapshot.
        ReadScope.renew()
        var call = PageCall(
            request: request,
            context: context,
            visitor: visitor,
            form: Form(for: visitor, fields),
            query: query
        )
        call.form.fileBytesLimit = route.attachments?.bytesLimit
        if route.uploadBytesLimit != nil { call.uploads = multipart?.form.files ?? [] }
        do {
            return try await process(call, files: multipart?.form.files ?? [], route, send)
        } catch {
            return await problem(error, request, context, visitor, typed: TypedEntries.builtIn.texts(of: call.form))
        }
    }

    /// Returns a form's size limit. Public forms get a low one, except sign-in, which may carry an interrupted form.
    private static func bytesLimit(of route: PageRoute) -> Int {
        route.sending == .everybody && !route.path.hasPrefix("/sign-in") ? publicFormBytesLimit : formBytesLimit
    }

    /// Passes a form to its handler, and shows its page again if it is refused.
    private func process(
        _ submission: PageCall,
        files: [FileUpload],
        _ route: PageRoute,
        _ send: @escaping PageRoute.Handler
    ) async throws -> Response {
        var call = try await self.guests?.repetition(of: submission, route, sessions) ?? submission
        let request = call.request
        let visitor = call.visitor
        let guests = guests?.isGuestForm(route, call) == true ? guests : nil
        let draft = FormDraft(names: route.drafted, request: request, isSecure: sessions.isSecure)
        draft.identify(&call.form)
        let kept = route.kept.filter { !route.drafted.contains($0) }
        if guests == nil, let other = try signInRedirect(route.sending, call, keeping: kept) {
            let signIn = InterruptedRequest.signInPage(for: call, to: route)
            return draft.saving(call.form, in: await response(signIn ?? other, call))
        }
        if let platform { try await PageScope.enterPath(of: call, platform) }
        do {
            // The CSRF token is not this session's, as after signing in since the page was opened.
            guard visitor.caller == nil || call.form.hasValidToken else {
                let form = call.form.renewed().withNotice(tr("Please check the form and send it again"))
                throw FormRejection(form: form, status: 403)
            }
            for limit in route.addressLimits { try limit.require(for: call) }
            if let attachments = route.attachments, !files.isEmpty {
                try await call.store(files, in: attachments)
            }
            let reply =
                if let guests { try await guests.submit(call, to: send, sessions) } else {
                    try await confirmingLogin(call) { try await submit($0, to: send, for: route.sending) }
                }
            return draft.saving(call.form, in: await response(reply, call))
        } catch {
            let refusal: FormRejection
            if let known = error as? FormRejection {
                refusal = known
            } else {
                guard route.show != nil, let definite = FormRejection(Problem.of(error), of: call.form) else {
                    throw error
                }
                refusal = definite
            }
            guard let show = route.show else { throw Problem.crossSiteForm }
            call.form = refusal.form
            var reply = try await ReadScope.outside { try await confirmingLogin(call, show) }
            if case .content(var content) = reply.kind {
                content.status = .init(code: refusal.status)
                reply.kind = .content(content)
                reply.headers[.retryAfter] = refusal.retryAfter
            }
            return await response(reply, call)
        }
    }

    private func submit(
        _ call: PageCall,
        to send: PageRoute.Handler,
        for access: PageRoute.Access
    ) async throws -> PageReply {
        try await sessions.sessions.guardingAdminWrite(call.request, call.context) {
            if case .admins = access { try await AdminWrite.current?.authorize() }
            return try await send(call)
        }
    }

    /// Runs a handler, and asks for the password if its action needs a recent login.
    private func confirmingLogin(_ call: PageCall, _ handle: PageRoute.Handler) async throws -> PageReply {
        do {
            return try await handle(call)
        } catch {
            guard let refusal = sessions.sessions.loginRefusal(for: error, call.context) else { throw error }
            guard refusal.matches(.recentLoginNeeded) else { throw refusal }
            return try await LoginConfirmation(sessions).interrupting(call)
        }
    }

    /// Returns a redirect to the sign-in page if the visitor must sign in first, or nil if access is granted.
    private func signInRedirect(
        _ access: PageRoute.Access,
        _ call: PageCall,
        keeping kept: [String] = []
    ) throws(Problem) -> PageReply? {
        if case .everybody = access { return nil }
        if let sessionError = call.visitor.sessionError { throw sessionError }
        guard let caller = call.context.caller else {
            if let page = CheckoutReturn.page(for: call) { return page }
            if hasSite, call.request.uri.path.hasPrefix("/guest/") || sessions.needsSignInLink(call.request) {
                return .redirect("/guest")
            }
            var returnPath = call.request.isRead ? call.request.uri.description : call.request.uri.path
            let fields = call.form.query(kept)
            if !call.request.isRead, !fields.isEmpty { returnPath += "?" + fields }
            return .redirect("/sign-in?next=" + URLText.encoded(returnPath))
        }
        if case .sessions = access { _ = try call.session() }
        if case .admins = access, caller.role != .admin { throw .forbidden }
        return nil
    }
}
