package import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Idempotent requests from pages: each takes effect at most once, however long its outcome stays unknown.
extension PageCall {
    /// Returns the idempotency key of the API request that the form represents. The key includes a digest of `choice`,
    /// so a user who goes back and chooses something else makes a new request.
    package func key(for route: Endpoint, choosing choice: JSONInput) throws(Problem) -> RequestKey {
        let digest = BodyDigest.of(choice)
        let key = "\(form.attempt).\(Base64.encodeForAddresses(Array(digest.prefix(9))))"
        return RequestKey(caller: try user(), route: route.idempotencyScope, key: key, fingerprint: digest)
            .scoped(to: context.caller?.guest?.mark)
    }

    /// Runs a request that has an idempotency key. Retries while there is no leader, after a lost response, and while a
    /// duplicate (a double click) is in flight. The key makes the retries safe.
    ///
    /// - Returns: The response that the API would send.
    /// - Throws: The request's rejection, or a `TransactionError`, which is `unknown` if any attempt may have taken
    ///   effect.
    package func runIdempotent(_ request: () async throws -> IdempotentResult) async throws -> RecordedResponse {
        let concluded = try await RetryPolicy().run { () async throws -> IdempotentResult in
            do {
                return try await request()
            } catch let error as DomainError where error.matches(.inFlight) {
                throw TransactionError.unknown
            }
        }
        switch concluded.conclusion {
        case .answered(let answer): return answer
        case .refused(let error): throw error
        }
    }

    /// Runs a naturally idempotent change that has no result, with the same retries.
    ///
    /// - Throws: The last attempt's error, or `TransactionError.unknown` if an earlier attempt may have taken effect
    ///   and the last one does not settle the outcome.
    package func repeating(_ change: () async throws -> Void) async throws {
        try await RetryPolicy().run(change, settledBy: \.isAboutState)
    }
}

extension RecordedResponse {
    /// Returns the id of the created resource, parsed from the response's location.
    package func made<ID: Identifier>(_ type: ID.Type = ID.self) throws(Problem) -> ID {
        guard let id = location?.split(separator: "/").last.flatMap({ ID(String($0)) }) else { throw .internalError }
        return id
    }
}

/// A submission with an unknown outcome, for the template `confirming`. The page resubmits the form unchanged, so it
/// still takes effect at most once.
package struct ConfirmingView: Sendable {
    let headline: String
    let lead: String
    /// The form's action URL.
    let address: String
    let fields: [FormField]

    package init(_ headline: String, _ lead: String, _ call: PageCall) {
        self.headline = headline
        self.lead = lead
        address = call.request.uri.path
        fields = call.form.hidden
    }

    package var reply: PageReply { .page("confirming", self, title: headline, status: .accepted) }
}

extension PageCall {
    /// Returns the form, with the named fields filled in from the query if this is a GET request.
    package func prefilledForm(_ names: [String]) -> Form {
        var form = form
        if request.isRead { for name in names { form.suggest(query[name], for: name) } }
        return form
    }

    /// Returns the idempotency key for a form, which differs if the user goes back and changes a field.
    package func formKey(for endpoint: Endpoint) throws -> RequestKey {
        try key(
            for: endpoint,
            choosing: .string(form.hidden.map { "\($0.name)=\(URLText.encoded($0.value))" }.joined(separator: "&"))
        )
    }

    /// Runs a change, and offers to send the form again if its outcome is unknown or the store has no leader.
    package func confirming(_ headline: String, _ change: () async throws -> PageReply) async throws -> PageReply {
        do {
            return try await change()
        } catch TransactionError.unknown, TransactionError.noLeader {
            let lead =
                "Check again in a moment to make sure that it is done."
            return ConfirmingView(headline, lead, self).reply
        }
    }
}
