package import Domain
import KVStore
package import ModelStore

/// Plants defects in the indexes of a populated store, and checks that verification names them.
package struct IndexDamage {
    private let model: ModelBackend

    package init(_ model: ModelBackend) { self.model = model }

    /// Moves one entry to a key that no record has, which makes one missing and one dangling entry, and moves it back.
    ///
    /// - Returns: Whether verification reported each with the index's name and its key, or nil if the index is empty.
    package func isDetected(in index: TableDeclaration) async throws -> (missing: Bool, dangling: Bool)? {
        guard let row = model.contents.first(where: { (try? KeyReader($0.key)).map(index.contains) ?? false }) else {
            return nil
        }
        var moved = row.key
        moved[2] ^= 1
        model.damage(row.key, nil)
        model.damage(moved, row.entry.content)
        defer {
            model.damage(moved, nil)
            model.damage(row.key, row.entry.content)
        }
        let details = try await Verification(Database(model)).run().breaches.map(\.detail)
        func names(_ kind: String, _ key: [UInt8]) -> Bool {
            details.contains { $0.hasPrefix("\(index.name): \(kind) entry at \(Verification.text(key))") }
        }
        return (names("missing", row.key), names("dangling", moved))
    }
}
