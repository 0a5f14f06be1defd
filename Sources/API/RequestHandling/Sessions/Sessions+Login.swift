package import DomainAccounts
package import DomainCore
import NIOConcurrencyHelpers

/// Logging in, and checking passwords without allowing them to be guessed. Each node counts wrong passwords in its own
/// memory.
extension Sessions {
    package struct Login: Sendable {
        package enum Name: Sendable {
            case username(String)
            /// A confirmed address.
            case email(String)
            /// A user name or, failing that, a confirmed address. User names may contain `@`.
            case either(String)
        }

        let name: Name
        let password: String
        /// The second factor's code.
        let code: String?
        let deviceTokens: [String]

        package init(_ name: Name, password: String, code: String? = nil, deviceTokens: [String] = []) {
            self.name = name
            self.password = password
            self.code = code
            self.deviceTokens = deviceTokens
        }
    }

    package enum LoginResult: Sendable {
        case opened(Session)
        /// The password is right, and a code is missing. Pass the ticket to ``open(ticket:code:address:)``.
        case needsCode(ticket: String)
    }

    /// Checks the password and opens a session. Takes equally long for an unknown account, so that timing does not
    /// reveal user names.
    package func open(_ login: Login, address: String) async throws -> LoginResult {
        switch try await loggingRefusal(from: address, { try await authenticate(login, address) }) {
        case .nobody, .refused: throw Problem.wrongCredentials
        case .operatorAccount(let account):
            var session = Session(
                accessToken: try await tokens.issue(to: account, seconds: lifetimeSeconds),
                refreshToken: nil,
                expiresInSeconds: lifetimeSeconds
            )
            session.deviceToken = Candidate.operatorAccount(account).id.map(tokens.devices.token)
            securityLog.accepted("login", account: account.id, client: address, factors: "password")
            return .opened(session)
        case .user(let candidate):
            guard let users else { throw Problem.wrongCredentials }
            do {
                return .opened(try await open(candidate, code: login.code, address, users))
            } catch let error as DomainError where error == Accounts.codeRequired {
                return .needsCode(ticket: users.accounts.loginTicket(candidate, key: tokens.ticketKeys[0]))
            }
        }
    }

    /// Finishes a login that needed a code.
    package func open(ticket: String, code: String, address: String) async throws -> Session {
        guard let users,
            let candidate = try await users.accounts.loginCandidate(ticket: ticket, keys: tokens.ticketKeys)
        else {
            throw Problem.wrongCredentials
        }
        return try await open(candidate, code: code, address, users)
    }

    /// Logs a caller in again, and ends the session that they had.
    package func reopen(_ caller: Caller, password: String, code: String?, address: String) async throws -> Session {
        let session: Session
        if caller.session != nil, let user = caller.user, let users {
            session = try await open(verifyPassword(password, of: user, address: address), code: code, address, users)
        } else {
            guard let name = operators.username(ofAccount: caller.id),
                case .opened(let opened) = try await open(Login(.username(name), password: password), address: address)
            else { throw Problem.wrongCredentials }
            session = opened
        }
        try await close(caller)
        return session
    }

    private func open(
        _ candidate: Accounts.LoginCandidate,
        code: String?,
        _ address: String,
        _ users: UserAccounts
    ) async throws -> Session {
        let account = candidate.user.description
        do {
            let code = code.map { OneTimeCode($0, .system) }
            let grant = try await users.accounts.openSession(candidate, code: code)
            let factors = grant.hasPassedSecondFactor ? "password, code" : "password"
            securityLog.accepted("login", account: account, client: address, factors: factors)
            var session = try await session(grant)
            session.deviceToken = Candidate.user(candidate).id.map(tokens.devices.token)
            return session
        } catch let error as DomainError where error == Accounts.wrongCode {
            securityLog.refused(.wrongCode, account: account, client: address)
            throw Problem.challenge(error)
        } catch let error as DomainError where error.kind == .forbidden {
            securityLog.refused(.blockedLogin, account: account, client: address)
            throw error
        } catch let error as TooManyAttempts {
            securityLog.throttled(client: address)
            throw error
        }
    }

    private func loggingRefusal(from address: String, _ check: () async throws -> Candidate) async throws -> Candidate {
        do {
            let result = try await check()
            switch result {
            case .nobody: securityLog.refused(.unknownAccount, account: nil, client: address)
            case .refused(let account): securityLog.refused(.wrongPassword, account: account, client: address)
            case .operatorAccount, .user: break
            }
            return result
        } catch let problem as Problem where problem.matches(.rateLimited) {
            securityLog.throttled(client: address)
            throw problem
        }
    }

    /// Checks the password of a user whom a session has identified. Failures count as for a login, but apart from those
    /// of strangers at the same address.
    ///
    /// - Returns: The verified credentials.
    /// - Throws: 403 `wrong-password`, or 429.
    @discardableResult
    package func verifyPassword(
        _ password: String,
        of user: UserID,
        address: String
    ) async throws -> Accounts.LoginCandidate {
        let source = LoginBackoff.Source(username: "id \(user)", address: address, scope: "session ")
        return try await verify(password, of: user, Attempt(source: source, client: source.username), address)
    }

    /// Checks the password of a user whom an emailed link has identified. The link may have reached a stranger.
    package func verifyPassword(_ password: String, ofLinked user: UserID, address: String) async throws {
        let source = LoginBackoff.Source(username: "id \(user)", address: address, scope: "link ")
        let attempt = Attempt(source: source, client: ClientNetwork.name(of: address))
        _ = try await verify(password, of: user, attempt, address)
    }

    private func verify(
        _ password: String,
        of user: UserID,
        _ attempt: Attempt,
        _ address: String
    ) async throws -> Accounts.LoginCandidate {
        guard let users else { throw Problem.noSession }
        let found = try await loggingRefusal(from: address) {
            try await check(password, attempt) { .user(try await users.accounts.loginCandidate(user)) }
        }
        guard case .user(let candidate) = found else { throw Problem.wrongPassword }
        return candidate
    }

    // MARK: Finding the account

    /// The account that a login attempt names, if it exists.
    private enum Candidate {
        case nobody
        /// The account exists, and the password is wrong.
        case refused(account: String)
        case operatorAccount(Account)
        case user(Accounts.LoginCandidate)

        var id: String? {
            switch self {
            case .nobody, .refused: nil
            case .operatorAccount(let account): "operator " + account.id
            case .user(let candidate): "user \(candidate.user)"
            }
        }

        var refusal: Candidate {
            switch self {
            case .nobody, .refused: self
            case .operatorAccount(let account): .refused(account: account.id)
            case .user(let candidate): .refused(account: candidate.user.description)
            }
        }

        /// The hash to check against. For an unknown account, a dummy hash of the same cost.
        var password: PasswordHash {
            switch self {
            case .nobody, .refused: Sessions.dummyHash
            case .operatorAccount(let account): account.password
            case .user(let candidate): PasswordHash(candidate.passwordHash) ?? Sessions.dummyHash
            }
        }
    }

    private typealias Checked = (candidate: Candidate, attempt: Attempt)

    /// Returns the account whose password the login has, or a refusal.
    private func authenticate(_ login: Login, _ address: String) async throws -> Candidate {
        switch login.name {
        case .username(let name): return try await check(username: name, login, address).candidate
        case .email(let email): return try await check(email: email, login, address).candidate
        case .either(let name):
            guard name.utf8.contains(UInt8(ascii: "@")) else {
                return try await check(username: name, login, address).candidate
            }
            // The two are counted separately. Otherwise a user could take a victim's address as their user name, and
            // reset the count between guesses by logging in.
            let first: Checked
            do {
                first = try await check(username: name, login, address)
            } catch let problem as Problem where problem.matches(.rateLimited) {
                let second = try await check(email: name, login, address).candidate
                guard second.id != nil else { throw problem }
                return second
            }
            guard first.candidate.id == nil else { return first.candidate }
            let second = try await check(email: name, login, address).candidate
            if second.id != nil { cancel(first.attempt) }
            if case .nobody = second { return first.candidate }
            return second
        }
    }

    private func check(username typed: String, _ login: Login, _ address: String) async throws -> Checked {
        let username = operators.account(named: typed) == nil ? typed.trimmed : typed
        return try await check(username.lowercased(), login, address) {
            if let account = operators.account(named: username) { return .operatorAccount(account) }
            guard let users, let name = Username(username) else { return .nobody }
            return try await users.accounts.loginCandidate(named: name).map(Candidate.user) ?? .nobody
        }
    }

    private func check(email: String, _ login: Login, _ address: String) async throws -> Checked {
        let folded = FoldedAddress(email.trimmed)
        return try await check("email " + folded.text, login, address) {
            try await users?.accounts.loginCandidate(confirmed: folded).map(Candidate.user) ?? .nobody
        }
    }

    // MARK: Counting failures

    /// The counters for a failed password check.
    private struct Attempt {
        let source: LoginBackoff.Source
        /// The key of the limit across all names.
        let client: String
    }

    /// Checks a login against the count of the account's known devices if the client is one, else of its address.
    private func check(
        _ name: String,
        _ login: Login,
        _ address: String,
        _ find: () async throws -> Candidate
    ) async throws -> Checked {
        var attempt = Attempt(source: .init(username: name, address: address), client: ClientNetwork.name(of: address))
        guard !login.deviceTokens.isEmpty else { return (try await check(login.password, attempt, find), attempt) }
        let candidate = try await find()
        if let id = candidate.id, tokens.devices.recognizes(login.deviceTokens, for: id) {
            let known = LoginBackoff.Source(username: id, address: "known device")
            let now = now()
            // If another device has used up the shared count, this one is no worse off than a new client.
            if backoff.withLockedValue({ $0.wait(known, now: now) }) == 0 {
                attempt = Attempt(source: known, client: id)
            }
        }
        return (try await check(login.password, attempt) { candidate }, attempt)
    }

    /// Looks up an account and checks the password. Returns a refusal if it is wrong.
    private func check(
        _ password: String,
        _ attempt: Attempt,
        _ find: () async throws -> Candidate
    ) async throws -> Candidate {
        let now = now()
        let wait = backoff.withLockedValue { backoff -> Int64 in
            let wait = backoff.wait(attempt.source, now: now)
            if wait == 0 { backoff.attemptBegins(attempt.source, now: now) }
            return wait
        }
        guard wait == 0 else { throw Problem.rateLimited(retryAfterSeconds: Int(wait)) }
        let allowance = failures.take(attempt.client)
        guard allowance.isGranted else {
            backoff.withLockedValue { $0.notTried(attempt.source) }
            throw Problem.rateLimited(allowance)
        }
        do {
            let candidate = try await find()
            guard try await checks.isRight(password, for: candidate.password), candidate.id != nil else {
                return candidate.refusal
            }
            backoff.withLockedValue { $0.succeeded(attempt.source) }
            failures.giveBack(attempt.client)
            return candidate
        } catch {
            cancel(attempt)
            throw error
        }
    }

    private func cancel(_ attempt: Attempt) {
        backoff.withLockedValue { $0.notTried(attempt.source) }
        failures.giveBack(attempt.client)
    }

    /// A dummy hash that has the standard cost and matches no password.
    private static let dummyHash: PasswordHash = {
        let zeros = { (count: Int) in Base64.encodeWithoutPadding([UInt8](repeating: 0, count: count)) }
        guard let hash = PasswordHash("$scrypt$ln=17,r=8,p=1$\(zeros(16))$\(zeros(32))") else {
            preconditionFailure("the dummy password hash is malformed")
        }
        return hash
    }()
}
