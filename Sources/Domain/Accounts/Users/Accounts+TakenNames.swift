public import DomainCore

extension Accounts {
    /// Handles an idempotent sign-up whose username is taken. Returns the result of an earlier copy of the request, or
    /// records a rejection that later copies replay.
    ///
    /// It needs no password and never creates a user, even if an erasure has released the username meanwhile.
    public func signUpForTakenName(once key: RequestKey) async throws -> IdempotentResult {
        let id: UserID = try await services.ids.mint()
        return try await Requests(services).run(key, .init(.user, id)) { _ -> RecordedResponse in
            throw Self.usernameTaken
        }
    }
}
