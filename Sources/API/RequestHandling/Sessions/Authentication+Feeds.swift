extension Authentication {
    /// Returns whether a caller's token has been revoked since it was accepted.
    ///
    /// It is false while the store is unavailable. A feed has nothing new to send then, and its client could not
    /// reconnect. It is always true for a guest user, who has no session and is not an operator.
    package func isRevoked(_ caller: Caller) async -> Bool {
        if let key = caller.key { return await keys?.hasEnded(key, now: tokens.now()) ?? true }
        guard caller.session != nil else { return !holds(operator: caller) }
        return await revocations?.verdict(on: caller) == .revoked
    }
}
