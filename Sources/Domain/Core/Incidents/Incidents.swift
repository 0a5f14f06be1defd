import KVStore

/// A node's access to the cluster's incidents, cheap enough to call after every request to a provider.
///
/// Store errors are not thrown, because they must not replace the provider's error. The next call tries again.
package actor Incidents {
    /// The minimum time between two commits or log lines for one incident.
    private static let refreshInterval = Duration.seconds(60)

    private struct Entry {
        let incident: Incident
        /// Whether the incident is only in this node's memory, and still has to be stored.
        var isLocal = false
    }

    private let services: Services
    /// The open incidents that this node has raised or read, by key.
    private var known: [[UInt8]: Entry] = [:]
    private var log: (@Sendable (Incident) -> Void)?

    package init(_ services: Services) { self.services = services }

    /// Sets the function that logs incidents.
    package func onRaise(_ log: @escaping @Sendable (Incident) -> Void) { self.log = log }

    /// Opens or extends an incident. A repetition within a minute is neither logged nor stored again, unless
    /// ``open()`` has reloaded the incident in between.
    package func raise(_ kind: Incident.Kind, subject: String = "", _ detail: String) async {
        let now = services.now
        let incident = Incident(kind, subject: subject, detail, at: now)
        let key = incident.key.bytes
        if let last = known[key], now < last.incident.since.advanced(by: Self.refreshInterval) {
            guard last.isLocal else { return }
            known[key]?.isLocal = false
        } else {
            known[key] = Entry(incident: incident)
            log?(incident)
        }
        do { _ = try await services.database.transact { try await $0.raise(incident) } } catch {
            known[key]?.isLocal = true
        }
    }

    /// Closes an incident if this node knows of it. Call ``open()`` first to include those of other nodes.
    package func resolve(_ kind: Incident.Kind, subject: String = "") async {
        if known.isEmpty { return }
        let key = Incident.key(kind.name, subject).bytes
        guard let entry = known.removeValue(forKey: key) else { return }
        do { _ = try await services.database.transact { try await $0.resolve(kind, subject: subject) } } catch {
            known[key] = known[key] ?? entry
        }
    }

    /// Returns the open incidents by name and subject. If the store cannot be read, they are those last known.
    @discardableResult
    package func open() async -> [Incident] {
        if let all = try? await services.database.snapshot().allRecords(Incident.self, under: Incident.keys) {
            known = known.filter(\.value.isLocal)
            for incident in all.map(\.record) where known[incident.key.bytes] == nil {
                known[incident.key.bytes] = Entry(incident: incident)
            }
        }
        let now = services.now
        known = known.filter { $0.value.incident.isOpen(at: now) }
        return known.values.map(\.incident).sorted { ($0.name, $0.subject) < ($1.name, $1.subject) }
    }
}
