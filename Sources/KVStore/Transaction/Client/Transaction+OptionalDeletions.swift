extension Transaction {
    /// Deletes all of the keys, or none if the transaction changes one of them already or would exceed its limits.
    package func deleteIfPossible(_ keys: [[UInt8]]) {
        if keys.isEmpty { return }
        var extended = draft
        extended.changes += keys.map { TransactionDraft.Change(key: $0, .delete) }
        guard (try? extended.validate()) != nil else { return }
        for key in keys { delete(key) }
    }
}
