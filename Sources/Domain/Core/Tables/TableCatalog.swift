/// The tables of the core and of some capabilities.
package final class TableCatalog: Sendable {
    package let declarations: [TableDeclaration]
    /// Positions in ``declarations``, by ``Table/ordinal``.
    private let positions: [[Int]]

    /// - Precondition: No two declarations have the same name or share a key.
    package init(_ capabilities: [any Capability.Type]) {
        let all = (CoreTables.all + capabilities.flatMap { $0.tables }).flatMap(\.declarations)
        var positions = [[Int]](repeating: [], count: (all.map(\.table.ordinal).max() ?? 0) + 1)
        var names: Set<String> = []
        for (position, table) in all.enumerated() {
            precondition(names.insert(table.name).inserted, "two tables are named \(table.name)")
            for other in positions[table.table.ordinal] {
                precondition(!all[other].overlaps(table), "\(all[other].name) and \(table.name) have the same number")
            }
            positions[table.table.ordinal].append(position)
        }
        declarations = all
        self.positions = positions
    }

    /// Returns the position in ``declarations`` of the table that contains a key, or nil if it is not declared.
    package func position(of key: KeyReader) -> Int? {
        guard key.table.ordinal < positions.count else { return nil }
        return positions[key.table.ordinal].first { declarations[$0].contains(key) }
    }

    package var indexes: [IndexDefinition] { declarations.compactMap(\.index) }
}
