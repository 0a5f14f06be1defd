import DomainAccounts
import DomainCore
import HTTPTypes
package import Hummingbird

extension Sessions {
    /// Runs a page or a route with the caller's ``ActingLogin``, and then reports its sensitive actions.
    package func acting(
        as caller: Caller?,
        _ context: APIContext,
        _ handle: () async -> Response
    ) async -> Response {
        guard let caller, caller.guest == nil else { return await handle() }
        let login = ActingLogin(credential(of: caller), client: context.remoteAddress)
        let response = await ActingLogin.$current.withValue(login) { await handle() }
        await securityLog.report(login.findings.entries, requestID: context.requestID)
        return response
    }

    private func credential(of caller: Caller) -> ActingLogin.Credential {
        if caller.key != nil { return .apiKey }
        if let session = caller.session, let user = caller.user { return .session(session, of: user) }
        // Outside a browser, an operator's token is never renewed, so it is as recent as its lifetime.
        let age = caller.operatorLogin?.age(at: tokens.now()) ?? .zero
        return .operatorAccount(isRecent: age < StaffLogins.recency)
    }

    /// Returns the refusal to send if an error is due to the caller's login, and logs it.
    package func loginRefusal(for error: any Error, _ context: APIContext) -> Problem? {
        guard var problem = error as? Problem ?? (error as? DomainError).map({ Problem($0) }) else { return nil }
        if problem.matches(.forbidden) || problem.matches(.notFound),
            ActingLogin.current?.findings.hasWithheldRole == true
        {
            problem = Problem(DomainError.organizationNeedsSecondFactor)
        }
        guard [.recentLoginNeeded, .secondFactorNeeded, .waitingPeriod].contains(where: problem.matches) else {
            return nil
        }
        securityLog.refused(.actionRefused, account: context.caller?.id, client: context.remoteAddress)
        return problem
    }
}

/// Runs an authenticated route with its caller's ``ActingLogin``, and converts its errors into problems.
package struct LoginScope: RouterMiddleware {
    package typealias Context = APIContext

    private let sessions: Sessions

    package init(_ sessions: Sessions) { self.sessions = sessions }

    package func handle(_ request: Request, context: APIContext, next: NextResponder) async throws -> Response {
        await sessions.acting(as: context.caller, context) {
            await ProblemMiddleware().handle(request, context: context) { request, context in
                do {
                    return try await sessions.guardingAdminWrite(request, context) { try await next(request, context) }
                } catch {
                    throw sessions.loginRefusal(for: error, context) ?? error
                }
            }
        }
    }
}

extension ProblemKind {
    package static let recentLoginNeeded = ProblemKind("recent-login-needed", 403, "This action needs a recent login.")
    package static let waitingPeriod =
        ProblemKind("waiting-period", 403, "A new role or second factor cannot do this for a day.")
}
