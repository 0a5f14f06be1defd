package import DomainCore

/// The double-entry ledger of the money that passes through the site, and the queries for users' wallets. Offline gifts
/// and offline ticket sales are not in the ledger.
///
/// - A ``LedgerAccount`` belongs to a user, an event or the platform, and has one balance for each currency. A user has
///   a *wallet* and, as an associate, a separate account for earnings. An event has a *cause*, the account of its
///   donations, and a separate account for ticket sales.
/// - A ``Transfer`` moves one amount from a debit account to a credit account.
/// - A ``LedgerEntry`` is one side of a transfer. It is stored in the account's history once the transfer is posted.
///   While the transfer is pending, the side is stored as a *hold*.
/// - A *home* (``Home``) is one of the 64 shards of the domain's keys. Platform accounts and causes are spread over the
///   homes, so that no single counter takes every write.
///
/// A transfer is posted at once, or is held first and resolved once:
///
///     post ─────────────────▶ posted
///                               ▲
///     hold ──▶ pending ──▶ resolve
///                               ▼
///                             voided
///
/// In each currency, the debits equal the credits. A wallet or an event goes below zero only through a transfer that
/// may overdraw, and the negative balance is then a debt. ``AccountSums`` and ``TransferRule`` verify these invariants.
///
/// The ledger has no jobs and starts no transactions. Other capabilities call ``Ledger`` inside their own transactions,
/// so a donation, for example, commits together with its transfers. ``Wallets`` and ``LedgerBooks`` only read.
package enum LedgerCapability: Capability {
    package static func register(in registry: inout ServiceRegistry) {
        registry.add(Wallets(registry.services))
    }

    package static func verificationRules() -> [any VerificationRule] { [AccountSums(), TransferRule()] }
}
