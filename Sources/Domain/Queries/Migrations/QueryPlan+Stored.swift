import DomainCore
package import KVStore

extension FeatureLevel {
    /// The level from which a stored query may contain `12.50` or `minor(1250)`. A node below it cannot parse them.
    static let queryUnits: FeatureLevel = 9
    /// The level from which every node knows the tables `books`, `sales`, `order_movements` and `recurring_gifts`.
    package static let bookTables: FeatureLevel = 9
}

/// Below ``FeatureLevel/queryUnits``, a bare number beside money meant minor units. New queries cannot contain one, so
/// in a stored query it always has that meaning.
///
/// Stored queries are therefore migrated when they are read, and no record is rewritten. That also covers a restored
/// backup, and a query that a node of the earlier release saves or runs during the upgrade.
extension QueryPlan {
    /// Plans the query of a definition, a schedule or a report.
    package init(stored text: String) throws(QueryError) { try self.init(text, origin: .stored) }

    /// Returns a stored query as its author would have to write it today: `amount > 500` becomes
    /// `amount > minor(500)`. Decimals would change the result for currencies that do not have two of them.
    package static func migrated(_ text: String) -> String {
        guard let numbers = try? QueryPlan(stored: text).bareNumbers, !numbers.isEmpty else { return text }
        var migrated = String.UnicodeScalarView()
        for (offset, scalar) in text.unicodeScalars.enumerated() {
            for number in numbers where number.lowerBound == offset {
                if migrated.last?.properties.isXIDContinue == true { migrated.append(" ") }
                migrated += "minor(".unicodeScalars
            }
            migrated.append(scalar)
            for number in numbers where number.upperBound == offset + 1 { migrated.append(")") }
        }
        return String(migrated)
    }

    /// Checks a query that a user wants to store.
    ///
    /// - Throws: ``QueryError``; or ``DomainError`` `upgrade-not-finished` if a node might be unable to run it.
    package static func requireStorable(_ text: String, at level: FeatureLevel) throws {
        let plan = try QueryPlan(text)
        let hasNewTable = [.books, .sales, .orderMovements, .recurringGifts].contains(plan.table)
        if plan.hasUnits && level < .queryUnits || hasNewTable && level < .bookTables {
            throw DomainError.upgradeNotFinished
        }
    }
}
