/// The purpose for which a role is read. Each case but ``access`` waives one rule, and `make lint` lists its uses.
///
/// Organizations can share a report with door staff, so its recipients need no second factor. The owner of a schedule
/// does, or they could keep their access by naming themselves as a recipient.
package enum RoleUse: Sendable {
    /// The user reads, receives or changes something.
    case access
    /// Something that the user set up earlier keeps running, such as an API key, a webhook or a schedule. It does not
    /// depend on their login, so it needs no second factor.
    case standingGrant
    /// The user is warned about a payout, a change of rights or an incident. It needs no second factor, or an attacker
    /// could silence the other owners by requiring one.
    case warning
    /// The user's data is exported. A block does not end the right to an export, which an admin then makes.
    case personalExport

    var endsWithBlock: Bool { self != .personalExport }
    var needsSecondFactor: Bool { self == .access || self == .personalExport }
}
