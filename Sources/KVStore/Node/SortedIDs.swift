import Raft

/// A set of partition ids that iterates in ascending order, for determinism.
struct SortedIDs {
    private(set) var ids: [PartitionID] = []

    var isEmpty: Bool { ids.isEmpty }

    mutating func insert(_ id: PartitionID) {
        if let last = ids.last, last < id { return ids.append(id) }
        let index = self.index(of: id)
        if index < ids.count, ids[index] == id { return }
        ids.insert(id, at: index)
    }

    mutating func remove(_ id: PartitionID) {
        let index = self.index(of: id)
        if index < ids.count, ids[index] == id { ids.remove(at: index) }
    }

    func contains(_ id: PartitionID) -> Bool {
        let index = self.index(of: id)
        return index < ids.count && ids[index] == id
    }

    mutating func removeAll() { ids.removeAll(keepingCapacity: true) }

    private func index(of id: PartitionID) -> Int {
        var low = 0
        var high = ids.count
        while low < high {
            let middle = (low + high) / 2
            if ids[middle] < id { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
