/// One feature of the platform, such as tickets: its tables, services, jobs, verification rules and idempotency
/// subjects.
///
/// A capability is a caseless enum, listed once in `Capabilities.all`. It calls the capabilities below it directly. A
/// lower capability calls a higher one only through a protocol of its own that refines this one, for example
/// `EventObserver`, and finds the conforming types in the list. It can also schedule a job whose handler a higher one
/// registers. The API finds routes and pages in the same way.
///
/// - A ``Record`` is a stored value. Its key names a ``Table`` and belongs to a ``Home``, one of the 64 shards of the
///   key space. Records that change together share a home where possible, so that their commit needs only one
///   partition.
/// - A ``RecordTable`` declares the indexes and timers of a record. Saving the record updates them in the same commit.
/// - A *service*, such as `Events`, has the operations. ``register(in:)`` adds it to the node's ``ServiceRegistry``.
/// - An ``IdempotentRequest`` commits an operation together with its result, so a retry only replays that result.
/// - A ``Job`` is follow-up work, such as a notification. It is committed together with the change that causes it.
///
/// A typical operation is one transaction:
///
///     request ──▶ one commit: records, index entries, request record, jobs
///                                                                      ├─▶ commit job: more records and jobs
///                                                                      └─▶ call job: claim, call, record the result
///
/// The body of a transaction may run several times, so it must not call another system. A commit job takes effect
/// exactly once, because its writes also delete it. A call job may repeat its call after a crash or a lost response:
/// see ``JobHandler``. ``Verification`` checks the stored data against the rules of all capabilities.
package protocol Capability: Sendable {
    /// Adds the capability's services and job handlers. The services of earlier capabilities are available.
    static func register(in registry: inout ServiceRegistry)

    /// Every table that the capability writes.
    static var tables: [any DeclaredTables] { get }

    /// The backfills of derived rows that are not indexes.
    static var backfillScans: [BackfillScan] { get }

    /// Returns rules in their initial state, for one run of ``Verification``.
    static func verificationRules() -> [any VerificationRule]

    /// The kinds of entities that the capability's idempotent requests create or change.
    static var requestSubjects: [RequestSubjectRule] { get }
}

extension Capability {
    package static var backfillScans: [BackfillScan] { [] }

    package static func verificationRules() -> [any VerificationRule] { [] }

    package static var requestSubjects: [RequestSubjectRule] { [] }
}
