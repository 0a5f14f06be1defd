extension Authentication {
    /// Returns whether a caller's token has been revoked since it was accepted.
    ///
    /// It is false while the store is unavailable. A feed has nothing new to send then, and its client could not
    /// reconnect.
    package func isRevoked(_ caller: Caller) async -> Bool {
        if let key = caller.key { return await keys?.hasEnded(key, now: tokens.now()) ?? true }
        guard caller.session != nil else { return !holds(operator: caller) }
        return await revocations?.verdict(on: caller) == .revoked
    }
}
