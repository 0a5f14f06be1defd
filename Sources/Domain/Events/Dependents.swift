package import DomainCore

/// A change that records of other capabilities can depend on: an ``EventMove``, an ``EventChange``, or the removal of
/// imported money. It includes the view from which those records are read.
///
/// It is a protocol and not an enum, because this module cannot name the records of an import.
package protocol IntendedChange {}

/// A capability with records that depend on an event or on imported money.
package protocol DependentProvider: Capability {
    /// Returns one value for each kind of the capability's records that a change affects. It writes nothing.
    static func dependents(of change: any IntendedChange) async throws -> [Dependent]
}

/// The records of one kind that a change affects.
package struct Dependent: Sendable {
    package enum Effect: Sendable {
        /// The change must not happen. An undo, which must finish, leaves out the ``Dependent/subjects`` instead.
        case blocks
        /// An undo leaves out the ``Dependent/subjects``. A changed decision removes them, unless they are donors.
        case keeps
        /// The change happens, but the person who decides must know about the records.
        case isShown
    }

    /// The name of the kind, like "unpaid-promises".
    package let kind: String
    package let effect: Effect
    package let count: Int
    /// The parts of the change on which the records rely, such as single gifts. Empty if the change has no parts.
    package var subjects: [any Sendable] = []
    /// The name of the kind on a page, like "Unpaid promises".
    package var title = ""
    /// Their sum in minor units of the event's currency, or nil if a sum would mean nothing.
    package var amount: Int64?
    /// What happens to the records, in full sentences.
    package var consequence = ""
    /// The path of the page on which the event's organizers see the records.
    package var path: String?
}

extension Dependent {
    package init(kind: String, _ effect: Effect, on subjects: [any Sendable]) {
        self.init(kind: kind, effect: effect, count: subjects.count, subjects: subjects)
    }

    /// Describes records that are only shown.
    package init(kind: String, title: String, count: Int, amount: Int64? = nil, consequence: String, path: String?) {
        self.init(
            kind: kind,
            effect: .isShown,
            count: count,
            title: title,
            amount: amount,
            consequence: consequence,
            path: path
        )
    }

    /// Describes records that block a whole change. One is enough, so the others are not counted.
    ///
    /// - Parameter kind: Completes the sentence "It already has …", like "ticket orders".
    package static func blocker(_ kind: String) -> Dependent { Dependent(kind: kind, effect: .blocks, count: 1) }
}

/// Finds what depends on a change. Every removal of imported money, and every move, copy, closing, cancellation and
/// hiding of an event, uses this type.
///
/// The caller passes an ``IntendedChange`` before it writes. Each ``DependentProvider`` is asked, and the result has
/// one ``Dependent`` for each kind of record. A capability that adds records about an event or about offline money must
/// report them as such a provider.
///
/// - An ``EventMove`` is refused if a dependent blocks it. The move reads its dependents in its own transaction, so a
///   concurrent gift or order makes it conflict.
/// - For an ``EventChange``, the page lists the dependents that are shown.
/// - For a `MoneyRemoval`, an import's undo leaves the money that a dependent blocks or keeps, and removes the rest. A
///   reopened line or a changed decision is refused if a dependent blocks it.
package struct Dependents: Sendable {
    private let providers: [any DependentProvider.Type]

    package init(capabilities: [any Capability.Type]) {
        providers = capabilities.compactMap { $0 as? any DependentProvider.Type }
    }

    /// Returns the dependents in the order of their capabilities. Kinds without records are omitted. The search
    /// ends at a ``Dependent/blocker(_:)``, because the change cannot happen anyway.
    package func of(_ change: some IntendedChange) async throws -> [Dependent] {
        var found: [Dependent] = []
        for provider in providers {
            found += try await provider.dependents(of: change).filter { $0.count > 0 }
            if found.contains(where: { $0.effect == .blocks && $0.subjects.isEmpty }) { break }
        }
        return found
    }
}
