import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Small and large sets have different representations. Both must behave like a dictionary.
@Test(arguments: [4, ChangeSet.maxSorted, 4 * ChangeSet.maxSorted])
func changesMatchADictionaryModel(keys: Int) {
    var generator = SeededGenerator(seed: UInt64(keys))
    var set = ChangeSet()
    var model: [[UInt8]: TransactionDraft.Change] = [:]
    for step in 0..<4 * keys {
        let number = generator.next() % UInt64(keys)
        // Some keys are prefixes of others.
        let key = [UInt8](repeating: 7, count: Int(number % 5) + 1) + [UInt8(truncatingIfNeeded: number / 5)]
        let change = TransactionDraft.Change(key: key, .put([UInt8(truncatingIfNeeded: step)]), isNew: step % 2 == 0)
        expectEqual(set[key], model[key])
        if generator.next() % 2 == 0 {
            expectEqual(set.add(change), model[key] == nil)
            if model[key] == nil { model[key] = change }
        } else {
            set.set(change)
            model[key] = change
        }
        expectEqual(set[key], model[key])
    }
    expectEqual(set.ordered, model.values.sorted { $0.key.lexicographicallyPrecedes($1.key) })
}
