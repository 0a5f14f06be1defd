package import KVStore

/// The slices that may have rows. Code that reads all homes, such as the job workers, must read these slices too.
///
/// A slice is a sixteenth of a ``Home``. Where a home is split over partitions, it takes the home's place for donations
/// to busy causes, and has a job queue of its own.
///
/// **Invariant.** A slice is listed by the commit that first opens a cause in it, and every other row there follows
/// from a donation to such a cause. It stays listed after its partitions merge, because its rows stay.
package enum UsedSlices {
    private static let number = Table.extended(252)
    static let table = TableDeclaration(number, "used-slices", key: "slice", value: .bytes("1"), personalData: .none)
    fileprivate static let list = DomainKey(number, in: Bucket(0))

    package static func key(_ slice: Home) -> DomainKey { list.appending(slice.code) }

    package static func insert(_ slice: Home, in txn: Transaction) { txn.put([1], at: key(slice).bytes) }
}

extension Snapshot {
    /// Returns the ``UsedSlices`` in ascending order.
    package func usedSlices() async throws(TransactionError) -> [Home] {
        var slices: [Home] = []
        for item in try await allEntries(under: UsedSlices.list).collect() {
            guard var key = try? KeyReader(item.key), let code = try? key.number(), let slice = Home(code: code) else {
                throw .unreadable("a key of a used slice")
            }
            slices.append(slice)
        }
        return slices
    }

    /// Returns all homes, followed by the used slices.
    package func homesInUse() async throws(TransactionError) -> [Home] { Home.all + (try await usedSlices()) }
}
