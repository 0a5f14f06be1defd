/// Declares, for each table that is not an index, whether it is carried from a rehearsal into the live cluster.
///
/// A *rehearsal* is a cluster in test mode.
package protocol CarryOverProvider: Capability {
    static var carriedTables: [CarriedTable] { get }
    /// Tables with people's work that cannot be carried, each with a description. The operator is told of their rows.
    static var tablesToSetUpAgain: [String: String] { get }
    /// Tables that are dropped without notice, because they hold test money, activity or derived data.
    static var droppedTables: [String] { get }
}

extension CarryOverProvider {
    package static var carriedTables: [CarriedTable] { [] }
    package static var tablesToSetUpAgain: [String: String] { [:] }
    package static var droppedTables: [String] { [] }
}

/// What ``CarryOver`` keeps of one table. Index entries follow their records, so a rule must not change indexed fields.
package struct CarriedTable: Sendable {
    let name: String
    let carry: @Sendable (ScannedEntry, inout CarriedRows) throws -> Void

    /// - Parameter name: The name in the table's ``TableDeclaration``.
    package init(_ name: String, carry: @escaping @Sendable (ScannedEntry, inout CarriedRows) throws -> Void) {
        self.name = name
        self.carry = carry
    }

    /// Keeps every row.
    package static func unchanged(_ names: String...) -> [Self] {
        names.map { Self($0) { row, live in try live.keep(row) } }
    }

    /// Keeps the rows whose key begins with a user who is kept: anybody but a guest user or an erased user.
    package static func ofUsers(_ names: String...) -> [Self] {
        names.map { Self($0) { row, live in if live.keeps(UserID(try row.number(at: 0))) { try live.keep(row) } } }
    }
}
