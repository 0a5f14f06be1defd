import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// The pages on which guests return by an emailed link or a sign-in link, and export or erase their data.
struct GuestPages: PlatformPageGroup {
    private let guests: GuestVisits
    private let sessions: PageSessions
    private let personalData: PersonalDataRequests

    init?(_ services: PageServices, _ platform: Platform) {
        guard let personalData = PersonalDataRequests(services.api) else { return nil }
        guests = platform.guests
        sessions = services.sessions
        self.personalData = personalData
    }

    var routes: [PageRoute] {
        [
            PageRoute("/guest", performing: [.post("/v1/guests/sign-in-links")], show: showRequest, send: requestLink),
            PageRoute("/guest/open", show: open),
            PageRoute("/guest/sign-in", performing: [.post("/v1/guests/sessions")], show: showSignIn, send: signIn),
            PageRoute(sendingTo: "/guest/sign-out", for: .everybody) { _ in
                sessions.removingGuestPasses(redirectingTo: "/")
            },
            PageRoute(
                "/guest/data",
                for: .users,
                guests: .address,
                performing: [.delete("/v1/guests/me")],
                show: showData,
                send: erase
            ),
            PageRoute("/guest/data/export.json", for: .users, guests: .address) { call in
                .other(try await personalData.export(of: guest(call), for: call.user()))
            },
        ]
    }

    // MARK: Links

    /// Moves the token from the URL into the cookie, so that no page's address or history entry holds it.
    @Sendable private func open(_ call: PageCall) async throws -> PageReply {
        guard let (pass, shown) = try await guests.openLink(call.query["token"] ?? "") else {
            return Self.invalidLink(tr("It may be incomplete, or you may no longer have access."))
        }
        return sessions.adding(pass, to: .redirect(shown.path(toPage: call.query["page"])), call.request)
    }

    private static func invalidLink(_ reason: String) -> PageReply {
        ResultView(.off, tr("This link does not work"), reason, [.init("/guest", tr("Get a new link"))])
            .page(status: .gone)
    }

    // MARK: Signing in

    private struct RequestView {
        let hasMail: Bool
        let wasSent: Bool
        let wasErased: Bool
    }

    @Sendable private func showRequest(_ call: PageCall) async throws -> PageReply {
        let view = RequestView(
            hasMail: guests.hasMail,
            wasSent: call.request.isRead && call.query["sent"] != nil,
            wasErased: call.request.isRead && call.query["erased"] != nil
        )
        return .page("guest", view, title: tr("Your gifts and tickets"))
    }

    @Sendable private func requestLink(_ call: PageCall) async throws -> PageReply {
        let address = try call.read { $0.required("email", tr("Email"), .email) }
        try await guests.requestSignIn(for: address, in: PageLanguage.current.rawValue)
        return .redirect("/guest?sent")
    }

    private struct SignInView { let link: String }

    /// Shows a button that signs the guest in. Opening the link does not use it up, because mail scanners open links.
    @Sendable private func showSignIn(_ call: PageCall) async throws -> PageReply {
        let view = SignInView(link: call.query["token"] ?? call.form.text("link") ?? "")
        return PageReply.page("guest-sign-in-link", view, title: tr("Your gifts and tickets")).uncached
    }

    @Sendable private func signIn(_ call: PageCall) async throws -> PageReply {
        let pass: GuestPass
        do {
            pass = try await RetryPolicy().run {
                try await guests.signIn(call.form.text("link") ?? "", retryKey: call.form.attempt)
            }
        } catch let error as DomainError where error == Accounts.linkExpired {
            return Self.invalidLink(tr("A sign-in link works once, for an hour."))
        }
        var reply = sessions.adding(pass, to: .redirect("/me/gifts"), call.request)
        // Sign the account out. Otherwise the lists would show the account's gifts and tickets, not the guest's.
        if call.isSignedIn { reply.cookie = .remove }
        return reply
    }

    // MARK: Personal data

    private func guest(_ call: PageCall) throws -> UserID {
        guard let pass = call.context.caller?.guest else { throw Problem.notFound() }
        return pass.user
    }

    @Sendable private func showData(_ call: PageCall) async throws -> PageReply {
        guard call.isGuest else { return .redirect("/me/data") }
        let guest = try self.guest(call)
        return .page(
            "guest-data",
            try await personalData.affected(byErasureOf: guest, for: guest),
            title: tr("Your data")
        )
    }

    @Sendable private func erase(_ call: PageCall) async throws -> PageReply {
        let guest = try self.guest(call)
        try call.read { form in
            if !form.isTicked("sure") {
                form.refuse("sure", tr("Erase my data"), tr("Please tick this box to continue."))
            }
        }
        _ = try await personalData.erase(guest: guest)
        return sessions.removingGuestPasses(redirectingTo: "/guest?erased")
    }
}
