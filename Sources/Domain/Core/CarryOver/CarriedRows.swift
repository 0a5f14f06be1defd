import KVStore

/// The first rows of a live cluster, while ``CarryOver`` collects them.
///
/// Each row has the version of the row that it comes from, because some records take their creation time from it.
package struct CarriedRows {
    /// An Ed25519 key pair, which replaces the key that has signed an event's test tickets.
    package typealias SigningKey = (secret: [UInt8], publicKey: [UInt8])

    package let newSigningKey: () -> SigningKey
    let erasedUsers: Set<UserID>
    var entries: [[UInt8]: StoredEntry] = [:]
    var leftBehind: Set<String> = []
    var finalSteps: [(inout CarriedRows) -> Void] = []

    /// Returns whether a user's rows are carried over. Guest users are not, because they exist only for their test
    /// gifts and tickets. Erased users are not, because an unfinished erasure would lose its job.
    package func keeps(_ user: UserID) -> Bool { !user.isGuest && !erasedUsers.contains(user) }

    package mutating func keep(_ row: ScannedEntry) throws {
        entries[row.keyBytes] = StoredEntry(.bytes(try row.bytes()), version: row.version)
    }

    /// - Parameter key: Nil for the key of `row`.
    package mutating func put(_ record: some Record, at key: DomainKey? = nil, from row: ScannedEntry) {
        entries[key?.bytes ?? row.keyBytes] = StoredEntry(.bytes(record.encoded), version: row.version)
    }

    package mutating func add(_ amount: Int64, to key: DomainKey, from row: ScannedEntry) {
        entries[key.bytes] = StoredEntry(.counter(sum(at: key) + amount), version: row.version)
    }

    package func sum(at key: DomainKey) -> Int64 {
        guard case .counter(let sum) = entries[key.bytes]?.content else { return 0 }
        return sum
    }

    /// Tells the operator of a row that is not kept, like ``CarryOverProvider/tablesToSetUpAgain``.
    package mutating func leaveBehind(_ description: String) { leftBehind.insert(description) }

    /// Runs a step once all rows have been carried.
    package mutating func afterAllRows(_ step: @escaping (inout CarriedRows) -> Void) { finalSteps.append(step) }
}
