package import APIRequestHandling
package import APISiteServices
import HTTPTypes
package import Hummingbird

/// A page request or form submission.
package struct PageCall: Sendable {
    package let request: Request
    package let context: APIContext
    package let visitor: Visitor
    /// The submitted fields and their errors. For a GET request, the query's fields that the route keeps.
    package var form: Form
    /// The query parameters.
    package let query: [String: String]
    /// The files of a form. See ``PageRoute/acceptingUpload(bytesLimit:)``.
    package var uploads: [FileUpload] = []

    // MARK: Caller

    package var isSignedIn: Bool { visitor.caller != nil }

    /// Returns the user as whom the page runs. On a page that admits guests, this can be a guest user, whether or not
    /// the visitor ``isSignedIn``.
    package func user() throws(Problem) -> UserID { try context.user() }

    /// The caller's user id; nil if the caller is not a user.
    package var optionalUser: UserID? { context.optionalUser }

    package func actor() throws(Problem) -> Actor { try context.actor() }

    /// Returns the user and their session. Throws for operator accounts, which have no session.
    package func session() throws(Problem) -> (user: UserID, session: SessionID) { try context.sessionUser() }

    /// The client's network address; empty if the connection has none.
    package var address: String { context.remoteAddress ?? "" }

    // MARK: Parameters

    /// Parses a path parameter as an id.
    package func id<ID: Identifier>(_ name: String, as type: ID.Type = ID.self) throws(Problem) -> ID {
        try context.id(name)
    }

    /// Returns a raw path parameter.
    package func part(_ name: String) -> String { context.parameters.get(name) ?? "" }

    /// Returns the page of a list selected by `?cursor=`.
    package func page(limit: Int) throws(Problem) -> PageRequest {
        let found = try Lists.page(Query(of: request), of: request)
        return PageRequest(limit: limit, after: found.after)
    }

    /// Returns the URL of the next page of a list, or nil at its end.
    package func next<Item>(_ page: Page<Item>) -> String? {
        page.next.map { "\(request.uri.path)?cursor=\(Lists.cursor(to: $0, of: request))" }
    }

    /// The action of a form in a list's row. If the form is rejected, the same page of the list is redisplayed.
    package var rowAction: String { "?send" + (query["cursor"].map { "&cursor=" + URLText.encoded($0) } ?? "") }

    /// Parses and validates the form with `fields`; see ``Form``.
    ///
    /// - Throws: The validation errors, which redisplay the page.
    package func read<Input>(_ fields: (inout Form) -> Input) throws(FormRejection) -> Input {
        var form = form
        let input = fields(&form)
        try form.finish()
        return input
    }

    /// Returns the idempotency key of the API request that the form represents, so that repeated submissions take
    /// effect once.
    ///
    /// - Parameters:
    ///   - route: The API operation, such as `.donate`.
    ///   - body: The body of the equivalent API request.
    package func key(for route: Endpoint, _ body: JSONInput?) throws(Problem) -> RequestKey {
        RequestKey(
            caller: try user(),
            route: route.idempotencyScope,
            key: form.attempt,
            fingerprint: BodyDigest.of(body)
        ).scoped(to: context.caller?.guest?.mark)
    }

    /// Returns the URL of the provider's card entry page, or nil if none is configured.
    ///
    /// - Parameter path: The page on this site to return to. Its query carries the attempt id, so a card entered twice
    ///   is charged once.
    package func cardPage(of platform: Platform, backTo path: String) -> String? {
        platform.cardPage.map { page in
            let returnURL = site(or: platform.site) + path
            return page + (page.contains("?") ? "&" : "?") + "return=" + URLText.encoded(returnURL)
        }
    }

    /// Returns this site's origin as the browser sees it, such as `https://gala.example.org`, for use in return URLs.
    ///
    /// - Parameter configured: The configured site URL. It is the fallback, and determines whether the scheme is HTTPS.
    package func site(or configured: String) -> String {
        if let origin = request.headers[.origin], origin.hasPrefix("http"), !PageSessions.isCrossSite(request) {
            return origin
        }
        let isPlain = { (byte: UInt8) in
            Unicode.Scalar(byte).properties.isAlphabetic || (48...58).contains(byte) || "-.[]".utf8.contains(byte)
        }
        guard let host = request.head.authority, !host.isEmpty, host.utf8.allSatisfy(isPlain) else { return configured }
        return (configured.hasPrefix("https:") ? "https://" : "http://") + host
    }
}
