package import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Decides when a page runs as a guest user, who owns the gifts and tickets of an email address without an account.
/// Only ``APIContext/caller`` changes: the ``Visitor``, and so the page's frame, stays anonymous or the account's. A
/// ``GuestPass`` grants the access. A guest who only typed the address gets the pass of a *visit*, which opens only
/// what was made in that visit.
package struct GuestAdmission: Sendable {
    /// The hidden field of the partial `guest-fields`. Together with the attempt id it determines the visit.
    ///
    /// The attempt id alone would not do: a URL can set it, and it appears in paths.
    package static let nonceField = "guest"

    private let guests: GuestVisits
    private let rate: RateLimiter

    package init?(_ platform: Platform?, rate: RateLimiter) {
        guard let platform else { return nil }
        guests = platform.guests
        self.rate = rate
    }

    // MARK: Pages of existing objects

    /// Returns the caller as whom a page runs, if that is a guest user. On the page of one object, a signed-in visitor
    /// can act as a guest user too: with a pass in the browser, or with one of their account.
    func caller(
        for route: PageRoute,
        _ request: Request,
        _ context: APIContext,
        _ sessions: PageSessions
    ) async throws -> Caller? {
        guard let access = route.guestAccess else { return nil }
        let held = sessions.guestPasses(in: request)
        let account = context.caller
        guard case .object(let kind) = access else {
            guard account == nil else { return nil }
            let ofAddress = held.filter { $0.scope == .address }
            let candidates: [GuestPass] =
                switch access {
                case .visit: held.filter { $0.scope == .visit }
                case .filtered: ofAddress + held
                case .address: ofAddress
                case .object, .outcome: []
                }
            return try await first(of: candidates, opening: nil).map(Caller.init)
        }
        guard let object = context.guestObject(kind) else { return nil }
        let candidates = try await passes(of: account, holding: held)
        return try await first(of: candidates, opening: object).map { account?.acting(with: $0) ?? Caller($0) }
    }

    /// Returns a submission as that of the guest who has sent it before, or nil if no pass of the visitor has sent it.
    ///
    /// The pass need not open the object any more, because the request's record prevents any further effect.
    func repetition(of call: PageCall, _ route: PageRoute, _ sessions: PageSessions) async throws -> PageCall? {
        guard let makeKey = route.repeatedKey, !call.isGuest else { return nil }
        let account = call.context.caller
        for pass in try await passes(of: account, holding: sessions.guestPasses(in: call.request)) {
            var context = call.context
            context.caller = account?.acting(with: pass) ?? Caller(pass)
            let asGuest = call.replacing(call.form, context: context)
            guard let key = try? makeKey(asGuest) else { return nil }
            let snapshot = try await guests.services.database.snapshot()
            if try await snapshot.record(RequestRecord.self, at: key.place) == nil { continue }
            if try await snapshot.isValid(pass) { return asGuest }
        }
        return nil
    }

    /// Returns the passes of an account and of its browser, with the confirmed ones first.
    private func passes(of account: Caller?, holding held: [GuestPass]) async throws -> [GuestPass] {
        let ofBrowser = held.filter(\.mark.isConfirmed) + held.filter { !$0.mark.isConfirmed }
        guard let user = account?.user, account?.session != nil else { return ofBrowser }
        return try await guests.services.database.snapshot().guestPasses(of: user) + ofBrowser
    }

    private func first(of passes: [GuestPass], opening object: GuestObject?) async throws -> GuestPass? {
        if passes.isEmpty { return nil }
        let snapshot = try await guests.services.database.snapshot()
        for pass in passes {
            snapshot.expect(pass.validityKeys)
            if let object, try await !snapshot.opens(pass, object) { continue }
            if try await snapshot.isValid(pass) { return pass }
        }
        return nil
    }

    // MARK: Forms that begin a visit

    /// Returns whether an anonymous visitor has submitted a form as a guest, and not with its button to sign in.
    func isGuestForm(_ route: PageRoute, _ call: PageCall) -> Bool {
        route.admitsGuests && call.visitor.caller == nil && call.visitor.sessionError == nil
            && call.form.text(Self.nonceField) != nil && !call.form.isTicked("sign-in")
    }

    /// Runs a form's handler as the guest whose name and address it holds.
    ///
    /// The caller does not outlive the handler. A rejected form is shown again to an anonymous visitor, because its
    /// page lists what the signed-in user holds.
    func submit(_ call: PageCall, to send: PageRoute.Handler, _ sessions: PageSessions) async throws -> PageReply {
        let details = try call.read { form in
            GuestVisits.Details(
                name: form.required("name", tr("Your name"), .text(1...200)),
                email: form.required("email", tr("Email"), .email),
                language: PageLanguage.current
            )
        }
        try rate.require(for: call)
        let field = call.form.text(Self.nonceField) ?? ""
        let nonce = field.utf8.count >= Form.nonceBytes ? Array("\(field) \(call.form.attempt)".utf8) : nil
        let held = sessions.guestPasses(in: call.request)
        let pass = try await RetryPolicy().run {
            try await guests.begin(details, nonce: nonce, held: held)
        }
        var context = call.context
        context.caller = Caller(pass)
        var form = call.form
        form.put("card", for: "source")
        let asGuest = call.replacing(form, context: context)
        return sessions.adding(pass, to: try await send(asGuest), call.request)
    }
}

extension APIServices {
    /// Limits guests' tokens and sign-in links per client address.
    package var guestVisits: RateLimiter {
        let quota = Setting.guestsPerMinute.defaultValue
        return limiter(.init(name: "guest", quota: quota, windowSeconds: 60), quotaFrom: .guestsPerMinute)
    }
}

extension RateLimiter {
    /// Counts a request against its client address.
    func require(for call: PageCall) throws(Problem) {
        let allowance = take(ClientNetwork.name(of: call.address))
        guard !allowance.isGranted else { return }
        var problem = Problem.rateLimited(allowance)
        problem.detail = trKey("Many people are using this site from your network.")
        throw problem
    }
}

extension PageRoute {
    /// The same route, whose form also works with the partial `guest-fields` in place of an account.
    package func admittingGuests() -> PageRoute {
        var route = self
        route.admitsGuests = true
        return route
    }

    /// The same route, for a form that ends a guest's access to its object. The guest can still send the form again.
    ///
    /// - Parameter key: Returns the idempotency key that the form's handler uses.
    package func admittingRepetitions(by key: @escaping @Sendable (PageCall) throws -> RequestKey) -> PageRoute {
        var route = self
        route.repeatedKey = key
        return route
    }
}

extension Form {
    fileprivate static let nonceBytes = 16

    /// The value of ``GuestAdmission/nonceField``.
    package var guestNonce: String {
        text(GuestAdmission.nonceField) ?? Base64.encodeForAddresses(SystemSecrets().random(Self.nonceBytes))
    }
}

extension PageCall {
    /// Returns the same call with another form and, optionally, another context.
    package func replacing(_ form: Form, context: APIContext? = nil) -> PageCall {
        PageCall(request: request, context: context ?? self.context, visitor: visitor, form: form, query: query)
    }

    /// Whether the page runs as a guest user, who has no wallet and whose visitor may see only this page's object.
    package var isGuest: Bool { context.caller?.guest != nil }

    /// Returns the scope of the caller's idempotency keys for an operation.
    package func scope(of endpoint: Endpoint) -> String {
        endpoint.idempotencyScope + (context.caller?.guest?.mark.keyScope ?? "")
    }
}
