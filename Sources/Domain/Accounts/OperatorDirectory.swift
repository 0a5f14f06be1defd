package import DomainCore

/// The operator accounts, which come from the node's account file and are not in the store.
package protocol OperatorDirectory: Sendable {
    /// Returns an operator's current roles, or nil if there is no such account.
    func roles(of id: UserID) -> Roles?
}
