package import DomainCore
import KVStore

/// The next version of the configuration, as one transaction builds it.
package struct ConfigurationEdit: Sendable {
    private(set) var state: ConfigurationState
    /// The changed settings, in the order in which they were set.
    package private(set) var changes: [ConfigurationChange] = []
    package let changedAt: Instant
    package let rollbackTo: Int?
    private let author: ConfigurationAuthor

    init(by author: ConfigurationAuthor, rollbackTo: Int? = nil, in txn: Transaction) async throws {
        if let user = author.user, try await txn.isErased(user) { throw DomainError.callerErased }
        state = try await txn.configuration()
        state.version += 1
        changedAt = try await txn.now()
        self.rollbackTo = rollbackTo
        self.author = author
    }

    package var version: Int { state.version }

    mutating func set(_ name: String, to value: SettingValue?) {
        changes.append(change(name, to: value))
        state.set(ConfigurationEntry(name, version: version, value: value))
    }

    /// Writes the state and the history. Every version has a history row, even if it changes no setting.
    func write(to txn: Transaction) async throws {
        txn.put(state, at: ConfigurationKeys.state)
        for change in changes.isEmpty ? [change(nil, to: nil)] : changes {
            try await txn.save(change, replacing: nil)
        }
    }

    private func change(_ name: String?, to value: SettingValue?) -> ConfigurationChange {
        ConfigurationChange(
            version: version,
            name: name,
            value: value,
            previous: name.flatMap { state[$0]?.value },
            at: changedAt,
            by: author,
            rollbackTo: rollbackTo
        )
    }
}
