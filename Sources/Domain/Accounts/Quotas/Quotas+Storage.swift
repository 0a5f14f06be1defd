package import DomainCore
package import KVStore

/// A file that counts against a user's quota has a ``StorageCharge``, which changes in the same commit as the file's
/// record. Files from inbound email and those stored below feature level 4 have none.
extension Quotas {
    /// Sets the size of a file, and makes a user its payer. A refusal writes nothing.
    ///
    /// - Parameter key: The key of the file's record.
    /// - Throws: `storage-quota-exceeded`, if the user's usage would grow beyond their quota.
    package func charge(_ bytes: Int, at key: DomainKey, to user: UserID, in txn: Transaction) async throws {
        let old = try await txn.record(StorageCharge.self, at: StorageCharge.key(ofFile: key))?.record
        let growth = bytes - (old.flatMap { $0.user == user ? $0.bytes : nil } ?? 0)
        if growth > 0 { try await requireStorage(growth, for: user, in: txn) }
        if let old { try await txn.addStoredBytes(-old.bytes, of: old.user) }
        try await txn.addStoredBytes(bytes, of: user)
        txn.put(StorageCharge(user, bytes: bytes), at: StorageCharge.key(ofFile: key))
    }

    /// - Throws: `storage-quota-exceeded`, unless the user may store this many more bytes.
    package func requireStorage(_ bytes: Int, for user: UserID, in view: some RecordView) async throws {
        let used = try await view.storedBytes(of: user)
        let tier = try await tier(of: user, in: view)
        guard used + bytes > self[tier].storageBytes else { return }
        throw DomainError(
            .conflict,
            "storage-quota-exceeded",
            "The file does not fit: your account uses \(used >> 20) of its \(self[tier].storageMiB) MiB. "
                + "Delete attachments, pictures, imports or reports, or \(tier.remedy)."
        )
    }
}

extension RecordView {
    package func storedBytes(of user: UserID) async throws(TransactionError) -> Int {
        try await record(StorageCharge.self, at: Table.storageUsage.rows(of: user))?.record.bytes ?? 0
    }
}

extension Transaction {
    /// Returns a file's bytes to its payer, if it has one.
    package func releaseStorage(at key: DomainKey) async throws(TransactionError) {
        let key = StorageCharge.key(ofFile: key)
        guard let charge = try await record(StorageCharge.self, at: key)?.record else { return }
        delete(key)
        try await addStoredBytes(-charge.bytes, of: charge.user)
    }

    fileprivate func addStoredBytes(_ bytes: Int, of user: UserID) async throws(TransactionError) {
        let key = Table.storageUsage.rows(of: user)
        let total = try await storedBytes(of: user) + bytes
        if total > 0 { put(StorageCharge(user, bytes: total), at: key) } else { delete(key) }
    }
}

extension ErasureContext {
    package mutating func releaseStorage(at key: DomainKey) async throws {
        guard try await snapshot.get(StorageCharge.key(ofFile: key).bytes) != nil else { return }
        change { try await $0.releaseStorage(at: key) }
    }
}
