import APIPageFramework
import APIRequestHandling
import APISiteServices

/// Adding and removing a second factor, and replacing its recovery codes.
struct SecondFactorPages: PlatformPageGroup {
    static let path = "/me/second-factor"

    private let users: UserAccounts
    private let browsers: PageSessions
    private let issuer: String

    init?(_ services: PageServices, _ platform: Platform) {
        guard let users = services.users else { return nil }
        self.users = users
        browsers = services.sessions
        issuer = platform.name
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.path,
                for: .users,
                performing: [
                    .post("/v1/users/me/second-factor"), .post("/v1/users/me/second-factor/recovery-codes"),
                    .post("/v1/users/me/second-factor/remove"),
                ],
                show: show,
                send: change
            ),
            PageRoute(
                Self.path + "/setup",
                for: .users,
                performing: [.post("/v1/users/me/second-factor/activate")],
                show: showSetup,
                send: activate
            ),
        ]
    }

    private struct StatusView {
        let isActive: Bool
        let isRequired: Bool
        let codesLeft: Int
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let status = try await users.accounts.secondFactor(of: call.session().user, in: nil)
        let view = StatusView(
            isActive: status.isActive,
            isRequired: status.isRequired,
            codesLeft: status.recoveryCodesLeft
        )
        return .page("second-factor", view, title: tr("Second factor"))
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let (user, session) = try call.session()
        let verified = try await call.withPassword("password", tr("Password")) { password in
            try await browsers.sessions.verifyPassword(password, of: user, address: call.address)
        }
        switch call.form.text("do") {
        case "codes": return Self.page(of: try await users.accounts.replaceRecoveryCodes(verified))
        case "remove":
            if let revocation = try await users.accounts.removeSecondFactor(verified) {
                users.revocations.note(revocation)
            }
            return .redirect(Self.path)
        default:
            _ = try await users.accounts.beginSecondFactor(verified, in: session)
            return .redirect(Self.path + "/setup")
        }
    }

    // MARK: Set-up

    private struct SetupView {
        let picture: String
        /// The secret in groups of four characters, for typing.
        let secret: String
        let uri: String
    }

    @Sendable private func showSetup(_ call: PageCall) async throws -> PageReply {
        let (user, session) = try call.session()
        guard let secret = try await users.accounts.secondFactor(of: user, in: session).pendingSecret else {
            return .redirect(Self.path)
        }
        let username = try await users.accounts.user(user).record.username
        let setup = TOTPSetup(secret: secret, issuer: issuer, username: username)
        let letters = Array(setup.secret)
        let view = SetupView(
            picture: QRCode(setup.uri).svg(label: tr("QR code for your authenticator app")),
            secret: stride(from: 0, to: letters.count, by: 4).map { String(letters[$0...].prefix(4)) }.joined(
                separator: " "
            ),
            uri: setup.uri
        )
        return PageReply.page("second-factor-setup", view, title: tr("Set up your app")).uncached
    }

    @Sendable private func activate(_ call: PageCall) async throws -> PageReply {
        let (user, session) = try call.session()
        let code = OneTimeCode(try call.read { $0.required("code", tr("Code"), .bytes(1...64)) }, .system)
        let (codes, revocation) = try await users.accounts.activateSecondFactor(code, of: user, in: session)
        users.revocations.note(revocation)
        var reply = Self.page(of: codes)
        // Drop the access token, so that the next one has any admin role that was withheld for lack of a second factor.
        reply.cookie = browsers.droppingAccessToken(call.request)
        return reply
    }

    private struct CodesView { let codes: [String] }

    private static func page(of recoveryCodes: [String]) -> PageReply {
        PageReply.page("recovery-codes", CodesView(codes: recoveryCodes), title: tr("Save your recovery codes"))
            .uncached
    }
}
