import APIRequestHandling
import APISiteServices
import HTTPTypes

/// Confirming email addresses and phone numbers, and undoing a change of address.
struct AddressRoutes: PlatformRouteGroup {
    static let title = "Addresses"
    static let about = """
        Sign-up and a change of address send a confirmation link, and a new phone number gets a code. Until then, an \
        address or number gets only a few messages a day, apart from confirmations, password resets and receipts for \
        money paid. A change of address normally sends the old one a link that undoes it for seven days.
        """
    static let problems = [expired, noPhone]

    static let expired = ProblemKind("link-expired", 410, "The link is no longer valid.")
    private static let noPhone = ProblemKind("no-phone", 409, "No text message can be sent.")
    private static let accepted = Reply.value(ResponseSchema<Void>("Accepted", []), status: .accepted)

    private let users: UserAccounts
    private let sessions: Sessions
    private let notifications: Notifications
    private let rate: RateLimiter

    init?(_ services: APIServices, _ platform: Platform) {
        guard let users = services.users else { return nil }
        self.users = users
        sessions = services.sessions
        notifications = platform.notifications
        rate = services.passwordResets
    }

    var routes: [Route] { ofSessions + ofLinks + ofPhones }

    private var ofSessions: [Route] {
        [
            Route(
                .post("/v1/users/me/email/confirmation"),
                "Sends another confirmation link, at most five per hour, unless the address is confirmed.",
                for: .sessions,
                reply: Self.accepted
            ) { call in
                try await users.accounts.requestConfirmation(of: call.user())
            },
            Route(
                .post("/v1/users/me/email/confirm"),
                "Confirms the caller's address. Idempotent.",
                details: "If the address is confirmed for another account, it becomes unconfirmed there.",
                for: .sessions,
                body: Self.token,
                reply: .nothing,
                problems: [Self.expired]
            ) { call in
                let user = try await notifications.links.confirmation(call.body)
                guard user.id == (try call.user()) else { throw Accounts.linkExpired }
                try await users.accounts.confirm(user.address, of: user.id)
            },
        ]
    }

    private var ofLinks: [Route] {
        [
            Route(
                .post("/v1/email-confirmations"),
                "Confirms an address with the account's password instead of a session. Idempotent.",
                for: .nobody,
                rate: .addresses(rate),
                body: Confirmation.read,
                reply: .nothing,
                problems: [Self.expired, .wrongPassword]
            ) { call in
                let user = try await notifications.links.confirmation(call.body.token)
                try await sessions.verifyPassword(call.body.password, ofLinked: user.id, address: call.address)
                try await users.accounts.confirm(user.address, of: user.id)
            },
            // No limit per client address: the token cannot be guessed, and an intruder must not be able to block this.
            Route(
                .post("/v1/email-changes/undo"),
                "Restores the address that a change replaced, and ends all of the user's sessions.",
                details: "The password stays. What the user has set up, such as webhooks and API keys, ends too.",
                for: .nobody,
                body: Self.token,
                reply: .nothing,
                problems: [Self.expired]
            ) { call in
                let (user, former) = try await notifications.links.change(call.body)
                users.revocations.note(try await users.accounts.undoAddressChange(former.id, of: user.id))
            },
        ]
    }

    private var ofPhones: [Route] {
        [
            Route(
                .post("/v1/users/me/phone/confirmation"),
                "Sends another code, at most five per day, unless the number is confirmed.",
                for: .sessions,
                reply: Self.accepted,
                problems: [Self.noPhone]
            ) { call in
                try await notifications.phones.requestCode(for: call.user())
            },
            Route(
                .post("/v1/users/me/phone/confirm"),
                "Confirms the caller's phone number. A code is valid for 30 minutes and five tries.",
                for: .sessions,
                body: Self.code,
                reply: .nothing,
                problems: [Self.noPhone]
            ) { call in
                try await notifications.phones.confirm(call.body, of: call.user())
            },
        ]
    }

    // MARK: Requests

    private struct Confirmation: Sendable {
        let token: String
        let password: String

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                token: AddressRoutes.token(&body),
                password: body.required("password", .password(PasswordRule.anyBytes))
            )
        }
    }

    @Sendable private static func token(_ body: inout Body) -> String {
        body.required("token", .text(1...100), "The value after `?token=` in the link.")
    }

    @Sendable private static func code(_ body: inout Body) -> String {
        body.required("code", .bytes(1...64, example: "123456"), "The code in the text message.")
    }
}
