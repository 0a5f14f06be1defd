import KVStore

/// A row that deletes another one later: an attachment to a lease, or the expiry of a key.
struct Attachment {
    let key: [UInt8]
    let version: Timestamp
    let target: [UInt8]
    /// Whether the target is still the version that was attached.
    let isLive: Bool
    /// The target's mark, if it is still the one that was written with the attachment.
    let mark: [UInt8]?
    /// The size of the value that its removal deletes.
    let valueBytes: Int

    /// One check and three deletions.
    static let operations = 4
    /// The store's loop copies deleted values to the history, so a batch that need not be atomic ends at this size.
    static let batchBytes = 8 << 20
    /// Values up to this size are deleted in batches even while the disks refuse other deletes.
    static let smallValueBytes = 4 << 10

    /// Reads the state of the rows' targets, without their values.
    static func read(
        _ rows: [EntryPage.Entry],
        _ layout: NamespaceKeys,
        _ snapshot: Snapshot
    ) async throws -> [Attachment] {
        if rows.isEmpty { return [] }
        let targets = rows.map { layout.target(of: $0) }
        let marks = targets.map { layout.mark(of: $0) }
        let found = try await snapshot.get(targets + marks.compactMap(\.self), valueBytes: 0)
        var foundMarks = found[targets.count...]
        return rows.indices.map { index in
            let version = rows[index].entry.version
            let isLive = found[index]?.version == version
            let markVersion = marks[index] == nil ? nil : foundMarks.removeFirst()?.version
            return Attachment(
                key: rows[index].key,
                version: version,
                target: targets[index],
                isLive: isLive,
                mark: markVersion == version ? marks[index] : nil,
                valueBytes: isLive ? found[index]?.storedBytes ?? 0 : 0
            )
        }
    }

    /// Deletes the row and the remains of the version that it refers to, unless any of them has changed since it was read.
    func remove(in transaction: Transaction) {
        // One check is enough: the row never changes without its mark, nor the mark without its live target.
        transaction.check(isLive ? target : mark ?? key, .hasVersion(version))
        if isLive { transaction.delete(target) }
        if let mark { transaction.delete(mark) }
        transaction.delete(key)
    }
}

extension Array {
    /// Splits a batch that has failed, so that the element at fault holds up fewer others.
    var smallerBatches: [[Element]] { batches(of: (count + 7) / 8) }

    func batches(of size: Int) -> [[Element]] {
        stride(from: 0, to: count, by: Swift.max(1, size)).map { Array(self[$0...].prefix(size)) }
    }

    /// Returns the first elements up to a total cost, and at least one.
    func prefix(costing limit: Int, _ cost: (Element) -> Int) -> [Element] {
        var total = 0
        let fitting = prefix { element in
            total += cost(element)
            return total <= limit
        }
        return Array(fitting.isEmpty ? prefix(1) : fitting)
    }
}
