import KVStore

/// A source that passes the ids which one caller rejects on to the next, so that choosing wastes few of them.
package protocol ExchangingIdentifierSource: IdentifierSource {
    /// Takes back an unused id, and returns an accepted one of its home. If there is none, the caller keeps the id.
    func exchange(_ id: UInt64, where isAccepted: (UInt64) -> Bool) -> UInt64?
}

/// Chooses ids by the bucket that they hash to. It is best effort: any other id only adds a partition to a commit.
extension Services {
    /// The number of ids to try. A slice gets one id in 16, so fewer than one search in 3,000 fails.
    package static let drawsPerSlice = 128
    private static let drawsPerPartition = 4_096

    /// Replaces a new id of a split home by one whose record is in the partition of `slice`.
    ///
    /// The result reveals that partition, so it must not be public if the user is anonymous.
    package func colocating(_ id: UInt64, with slice: Home?) -> UInt64 {
        guard let slice else { return id }
        let partition = PartitionHomes(around: slice.firstBucket, in: database)
        if partition.containsRecord(id) { return id }
        if let ids = ids as? any ExchangingIdentifierSource {
            return ids.exchange(id, where: partition.containsRecord) ?? id
        }
        for _ in 0..<Self.drawsPerSlice {
            guard let next = ids.mintNow(at: [slice.whole])?[0] else { break }
            if partition.containsRecord(next) { return next }
        }
        return id
    }

    /// Returns a new id whose own bucket is in the same partition as `bucket`.
    package func mint<ID: Identifier>(near bucket: Bucket) async throws -> ID {
        let buckets = PartitionHomes(around: bucket, in: database).buckets
        for _ in 0..<Self.drawsPerPartition where !buckets.isEmpty {
            let id: ID = try await ids.mint()
            if buckets.contains(Int(Bucket(of: id).rawValue)) { return id }
        }
        return try await ids.mint()
    }
}
