/// One feature of the platform, such as tickets: its tables, services, jobs, verification rules and idempotency subjects.
///
/// A capability is a caseless enum, listed once in `Capabilities.all`. It calls the capabilities below it directly. A
/// lower capability reaches a higher one only through a protocol of its own that refines this one, for example
/// `EventObserver`, and finds the conforming types in the list. The API finds routes and pages in the same way.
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
