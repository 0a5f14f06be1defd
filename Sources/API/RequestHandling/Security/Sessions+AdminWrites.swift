import DomainAPIKeys
import DomainAccounts
package import DomainCore
import HTTPTypes
package import Hummingbird
import KVStore

extension Sessions {
    /// Runs a route or a form. A write by an admin or by a key of the cluster or a namespace runs under an
    /// `AdminWrite`. That hook checks the login and logs the write only if the request uses the admin role, which every
    /// route for admins does. It ignores other writes, such as an admin's own donation.
    /// ``AdminWriteException`` lists the routes that differ.
    package func guardingAdminWrite<Value>(
        _ request: Request,
        _ context: APIContext,
        _ handle: () async throws -> Value
    ) async throws -> Value {
        guard let write = adminWrite(request, context) else { return try await handle() }
        do {
            let value = try await Database.$commitHook.withValue(write) { try await handle() }
            let hadNoEffect =
                (value as? Response).map { $0.status.kind == .clientError || $0.headers[.idempotentReplayed] != nil }
                ?? false
            if let unlogged = write.end(), !hadNoEffect { securityLog.adminWrite(unlogged) }
            return value
        } catch {
            // After a timeout, the write may have taken effect.
            let isUnknown = (error as? Problem)?.status == .gatewayTimeout || error as? TransactionError == .unknown
            if let unlogged = write.end(), isUnknown { securityLog.adminWrite(unlogged) }
            throw error
        }
    }

    private func adminWrite(_ request: Request, _ context: APIContext) -> AdminWrite? {
        guard let caller = context.caller, caller.role == .admin || caller.key?.isIndependent == true,
            let endpoint = Authentication.endpoint(request, context), endpoint.method != .get,
            let login = ActingLogin.current, let database = users?.accounts.services.database
        else { return nil }
        let mode: AdminWrite.Mode
        switch AdminWriteException.all[endpoint] {
        case nil: mode = .usual
        case .bulk: mode = .bulk
        case .repair: mode = .repair
        case .applicationData where caller.isSession: mode = .bulk
        case .applicationData, .exempt: return nil
        }
        let phrase = "sent \(endpoint.method.rawValue) \(Self.loggedPath(of: endpoint, context))"
        var tally = SecurityLog.Tally(ActivityAction(AdminWrite.actionName, phrase), in: .actions, by: caller.user)
        tally.keyID = caller.key?.id.rawValue
        tally.client = context.remoteAddress
        tally.count = 1
        return AdminWrite(tally, login, database, mode: mode)
    }

    /// Returns the path for the security log. It fills in ids, and the names of settings, teams, namespaces and jobs.
    /// Another parameter could be a secret.
    private static func loggedPath(of endpoint: Endpoint, _ context: APIContext) -> String {
        let segments = endpoint.path.split(separator: "/").map { segment -> Substring in
            let name = String(segment.dropFirst().dropLast())
            guard segment.hasPrefix("{"), let value = context.parameters.get(name),
                UInt64(value) != nil || ["name", "namespace", "job"].contains(name)
            else { return segment }
            return value.prefix(100)
        }
        return "/" + segments.joined(separator: "/")
    }

    /// Refuses to let a session delete a waiting job. Any job may be a step towards the announcement of a sensitive
    /// action, and a hold of effects keeps it waiting.
    package func requireMayDrop(_ job: JobID, _ context: APIContext) throws(Problem) {
        guard job.due != nil, context.caller?.isSession == true else { return }
        throw .forbidden.detailed(
            "A waiting job may announce a change to other admins or owners. Only the operator can delete it, with galactl."
        )
    }
}

extension Caller {
    /// Whether the caller is a user's session, or an operator who has signed in on the pages.
    fileprivate var isSession: Bool { session != nil || operatorLogin != nil }
}
