package import DomainCore

/// The operator accounts, which come from the node's account file and are not in the store.
///
/// Operator accounts and token keys are files, because operators must be able to log in while the store has no leader,
/// and so that no session can change them.
package protocol OperatorDirectory: Sendable {
    /// Returns an operator's current roles, or nil if there is no such account.
    func roles(of id: UserID) -> Roles?
}
