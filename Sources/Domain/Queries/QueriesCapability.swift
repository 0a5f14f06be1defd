import DomainAccounts
package import DomainCore
import DomainDonors

/// A query language, similar to SQL, over one organization's data. It stores nothing and has no jobs.
///
/// - A ``QueryTable``, such as `gifts` or `tickets`, is a view of other capabilities' records. ``TableReader`` builds
///   its rows while the query runs.
/// - A ``QueryPlan`` is a query that has been parsed and checked. A ``DefaultReport`` is a built-in query.
/// - A ``QueryScope`` names the organization, the period and the time zone.
/// - A ``QueryRun`` executes a plan at one snapshot, in steps of bounded work. A ``QueryCursor`` lets it resume.
/// - ``QueryEncoder`` writes the result as CSV or JSON.
///
/// ``Queries`` runs a query for a waiting caller, within a time limit. `DomainReports` runs longer ones in jobs. A
/// query that exceeds a limit fails with a ``QueryLimitError``, and its result is never truncated.
///
/// A query cannot read another organization's data, because every key is derived from the organization. The query's
/// text can only narrow the selection. Hidden values, such as an anonymous donor, are null before any clause is evaluated.
package enum QueriesCapability: CarryOverProvider {
    package static let tables: [any DeclaredTables] = []

    package static func register(in registry: inout ServiceRegistry) {
        let queries = Queries(
            registry.services,
            organizers: registry[(any Organizers).self],
            receipts: registry.giftReceipts,
            books: registry.bookProvider
        )
        registry.add(queries)
    }
}

extension QueriesCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = []
}
