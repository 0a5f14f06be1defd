package import KVStore

/// An application's own key space, with its limits and its usage.
package struct Namespace: Hashable, Sendable {
    package let id: NamespaceID
    package let name: String
    package internal(set) var quotaBytes: Int64
    package internal(set) var maxLeaseSeconds: Int64
    /// Whether each key keeps its creation, its number of writes and its lease; see ``KeyRecord``. It is fixed when the
    /// namespace is created.
    package let hasKeyMetadata: Bool
    /// The epoch for which the wait after a restore or recovery has ended, or in which the namespace was created.
    var resumedEpoch: Timestamp
    /// The current epoch; see ``Catalog/epoch``.
    var epoch: Timestamp
    package internal(set) var usage = NamespaceUsage()

    /// Whether a restore or recovery may have lost leases whose holders still rely on them. No lease or lock is granted
    /// meanwhile, and none expires.
    package var isWaiting: Bool { resumedEpoch < epoch }

    /// The earliest time at which the wait ends by itself; nil if there is no wait.
    package var waitsUntil: Timestamp? { isWaiting ? epoch.advanced(by: .seconds(maxLeaseSeconds)) : nil }

    package var isOverQuota: Bool { usage.bytes >= quotaBytes }

    /// The outcomes of transactions have an allowance of their own, because deleting keys cannot free them.
    package var outcomeQuotaBytes: Int64 { max(quotaBytes, ServiceLimits.minOutcomeQuotaBytes) }

    var encoded: [UInt8] {
        let numbers = [id.rawValue, UInt64(quotaBytes), UInt64(maxLeaseSeconds), resumedEpoch.rawValue]
        return Row(numbers + (hasKeyMetadata ? [1] : []), Array(name.utf8)).encoded
    }

    /// Lower-case letters, digits and hyphens, so that a name needs no escaping in a path, a label or a shell.
    package static func isName(_ name: String) -> Bool {
        ServiceLimits.namespaceNameBytes.contains(name.utf8.count) && name.first != "-"
            && name.unicodeScalars.allSatisfy { ("a"..."z").contains($0) || ("0"..."9").contains($0) || $0 == "-" }
    }
}

extension Namespace {
    init(_ entry: StoredEntry, epoch: Timestamp) throws(TransactionError) {
        let row = try Row(entry, count: 4)
        self.init(
            id: NamespaceID(row.numbers[0]),
            name: row.text,
            quotaBytes: row.integer(1),
            maxLeaseSeconds: row.integer(2),
            hasKeyMetadata: row.numbers.dropFirst(4).first == 1,
            resumedEpoch: Timestamp(row.numbers[3]),
            epoch: epoch
        )
    }
}
