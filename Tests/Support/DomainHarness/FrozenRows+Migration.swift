package import Domain
package import ModelStore

extension FrozenRows {
    /// No frozen row has a higher id.
    private static let highestID: UInt64 = 1_000_000

    /// Replaces the contents of `model` with these rows, and keeps `services` from minting their ids again.
    package func load(into model: ModelBackend, _ services: Services) {
        load(into: model)
        (services.ids as? CountingIDs)?.skip(past: Self.highestID)
    }

    /// Loads these rows, and migrates them as a starting node does.
    package func migrate(in model: ModelBackend, _ services: Services) async throws {
        load(into: model, services)
        try await Backfills(services.database, capabilities: Capabilities.all).complete()
    }
}
