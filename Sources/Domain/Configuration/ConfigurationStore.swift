package import DomainCore
package import KVStore

/// Reads and changes the cluster's configuration. It checks no roles: its routes and pages admit only administrators.
///
/// A change is one commit: the new ``ConfigurationState``, and a history row and an index entry for each setting that
/// it changes. `effects` keeps its own record, which the job workers read, and the same commit writes that too.
package struct ConfigurationStore: Sendable {
    package let settings: ClusterSettings
    let services: Services
    let effects: Effects

    static let effectsName = Setting.effects.name

    package init(_ services: Services, settings: ClusterSettings, effects: Effects) {
        self.services = services
        self.settings = settings
        self.effects = effects
    }

    /// Returns the declaration of a setting.
    ///
    /// - Throws: `not-dynamic` or `not-found`.
    package func declaration(of name: String) throws(DomainError) -> any AnySetting {
        guard let setting = settings.setting(named: name) else {
            throw StartupSettings.refusal(for: name) ?? DeletedSettings.refusal(for: name) ?? .notFound
        }
        return setting
    }

    // MARK: Reading

    /// Returns the settings that can be changed: `effects`, then the others by name.
    package func all() async throws -> (version: Int, settings: [SettingStatus]) {
        let others = settings.all.filter { $0.name != Self.effectsName }
        return try await statuses(of: [Setting.effects] + others)
    }

    package func status(of name: String) async throws -> SettingStatus {
        try await statuses(of: [declaration(of: name)]).settings[0]
    }

    private func statuses(of declared: [any AnySetting]) async throws -> (version: Int, settings: [SettingStatus]) {
        let snapshot = try await services.database.snapshot()
        let state = try await snapshot.configuration()
        let keys = declared.compactMap { state[$0.name] }.map { ConfigurationKeys.change($0.version, of: $0.name) }
        let changes: [Stored<ConfigurationChange>] = try await snapshot.records(at: keys)
        var statuses: [SettingStatus] = []
        for setting in declared {
            let change = changes.first { $0.record.name == setting.name }?.record
            if setting.name == Self.effectsName {
                statuses.append(SettingStatus(try await effects.setting(in: snapshot), change))
            } else {
                statuses.append(SettingStatus(setting, change, settings))
            }
        }
        return (state.version, statuses)
    }

    /// Lists the changes of one setting or of all, newest first.
    package func history(of name: String?, _ page: PageRequest) async throws -> Page<ConfigurationChange> {
        let snapshot = try await services.database.snapshot()
        guard let name else {
            let found = try await snapshot.records(ConfigurationChange.self, under: ConfigurationKeys.history, page)
            return Page(items: found.items.map(\.record), places: found.places, next: found.next)
        }
        let entries = ConfigurationKeys.entries(of: name)
        return try await snapshot.page(ConfigurationChange.ofSetting, under: entries, page).map(\.record)
    }

    // MARK: Changing

    /// Stores a value, or removes the stored one if `value` is nil.
    ///
    /// - Parameter tag: The ``SettingStatus/tag`` that the caller last read.
    /// - Throws: ``DomainError`` (`invalid`, `not-dynamic`, `not-found`, `precondition-failed`) or
    ///   ``TransactionError``.
    package func set(
        _ name: String,
        to value: SettingValue?,
        ifTag tag: Timestamp,
        by author: ConfigurationAuthor
    ) async throws -> SettingStatus {
        let setting = try declaration(of: name)
        let value = try value.map { given in
            guard let value = setting.normalized(given) else {
                throw DomainError.invalid("/value", "invalid", setting.rule)
            }
            guard value.isStorable else { throw DomainError.invalid("/value", "too-long", "is too large") }
            return value
        }
        if name == Self.effectsName { return try await setEffects(value, ifTag: tag, by: author) }
        if let hook = setting.hook {
            // The tag is checked again below, so the hook prepares the change that is made.
            guard try await status(of: name).tag == tag else { throw DomainError.stale }
            try await hook.prepare(for: value, services)
        }
        let edit = try await services.database.transact { txn -> ConfigurationEdit? in
            var edit = try await ConfigurationEdit(by: author, in: txn)
            let known = edit.state[name]
            guard SettingStatus.tag(ofVersion: known?.version ?? 0) == tag else { throw DomainError.stale }
            if value == nil, known?.value == nil { return nil }
            try await setting.hook?.apply(value, by: author.user, in: txn)
            edit.set(name, to: value)
            try await edit.write(to: txn)
            return edit
        }.value
        guard let edit else { return try await status(of: name) }
        settings.apply(edit.state)
        return SettingStatus(setting, edit.changes.first, settings)
    }

    /// Stores a valid value as part of a larger change. The caller prepares the setting's hook before, and calls
    /// ``reload()`` after the commit.
    package func set<Value>(
        _ setting: Setting<Value>,
        to value: Value,
        by author: ConfigurationAuthor,
        in txn: Transaction
    ) async throws {
        var edit = try await ConfigurationEdit(by: author, in: txn)
        try await setting.hook?.apply(setting.encode(value), by: author.user, in: txn)
        edit.set(setting.name, to: setting.encode(value))
        try await edit.write(to: txn)
    }

    /// Applies the stored values on this node. If the read fails, the next poll applies them.
    package func reload() async {
        if let state = try? await services.database.snapshot().configuration() { settings.apply(state) }
    }

    private func setEffects(
        _ value: SettingValue?,
        ifTag tag: Timestamp,
        by author: ConfigurationAuthor
    ) async throws -> SettingStatus {
        let mode = Effects.Mode(value)
        let committed = try await services.database.transact { txn in
            guard try await effects.setting(in: txn).version == tag else { throw DomainError.stale }
            var edit = try await ConfigurationEdit(by: author, in: txn)
            edit.set(Self.effectsName, to: value)
            try await edit.write(to: txn)
            return (edit, try await effects.write(mode, author.comment, by: author.user, in: txn))
        }
        let (edit, record) = committed.value
        settings.apply(edit.state)
        return SettingStatus(Stored(record, version: committed.timestamp), edit.changes.first)
    }
}

extension RecordView {
    func configuration() async throws(TransactionError) -> ConfigurationState {
        try await record(ConfigurationState.self, at: ConfigurationKeys.state)?.record ?? ConfigurationState()
    }
}

extension Effects.Mode {
    init(_ value: SettingValue?) { self = value == .text(Self.hold.name) ? .hold : .run }
}
