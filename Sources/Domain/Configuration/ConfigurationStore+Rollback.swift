package import DomainCore
import KVStore

extension ConfigurationStore {
    /// Restores the values as they were after `version`, as a new version. Version 0 has no stored values. Settings
    /// with a ``SettingHook`` keep their values. So does `effects`: an operator who holds the emails to repair a
    /// setting must not release them with that repair.
    ///
    /// - Throws: ``DomainError`` (`invalid`) or ``TransactionError``.
    package func rollBack(
        to version: Int,
        by author: ConfigurationAuthor,
        once key: RequestKey?,
        answer: (ConfigurationEdit) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let result = try await Requests(services).run(key, RequestSubject(.configuration, ConfigurationID.only)) {
            txn in
            let edit = try await rollback(to: version, by: author, in: txn)
            try await edit.write(to: txn)
            return answer(edit)
        }
        // The last attempt need not be the one that committed.
        await reload()
        return result
    }

    /// Returns what a rollback would change now.
    package func previewRollback(to version: Int) async throws -> [ConfigurationChange] {
        try await services.database.transact { txn in
            try await rollback(to: version, by: ConfigurationAuthor(nil), in: txn).changes
        }.value
    }

    private func rollback(
        to version: Int,
        by author: ConfigurationAuthor,
        in txn: Transaction
    ) async throws -> ConfigurationEdit {
        var edit = try await ConfigurationEdit(by: author, rollbackTo: version, in: txn)
        guard (0..<edit.version).contains(version) else {
            throw DomainError.invalid("/version", "out-of-range", "must be from 0 to \(edit.version - 1)")
        }
        for entry in edit.state.entries
        where entry.version > version && entry.name != Self.effectsName
            && settings.setting(named: entry.name)?.hook == nil
        {
            let earlier = try await value(of: entry.name, after: version, in: txn)
            guard earlier != entry.value else { continue }
            edit.set(entry.name, to: earlier)
        }
        return edit
    }

    private func value(of name: String, after version: Int, in txn: Transaction) async throws -> SettingValue? {
        let entries = ConfigurationKeys.entries(of: name)
        let start = entries.place(before: ConfigurationKeys.entry(version, of: name).bytes)
        let older = ListCursor(pageSize: 1, after: start) {
            try await txn.records(ConfigurationEntry.self, under: entries, $0)
        }
        return try await older.first()?.record.value
    }
}
