import KVStore
import TestAssertions

@testable import KVService

/// A key's content in a form that is easy to write down. A string literal stands for a value that is not a counter.
enum PlainValue: Equatable, ExpressibleByStringInterpolation {
    case text(String)
    case counter(Int64)

    init(stringLiteral text: String) { self = .text(text) }
}

struct PlainItem: Equatable {
    let key: String
    let value: PlainValue
}

enum PlainEvent: Equatable {
    case put(key: String, value: PlainValue)
    case delete(key: String)
}

extension StoredEntry {
    var plainValue: PlainValue {
        switch content {
        case .bytes(let bytes): .text(String(decoding: bytes, as: UTF8.self))
        case .counter(let sum): .counter(sum)
        }
    }
}

extension KeyPage {
    var plainItems: [PlainItem] {
        items.map { PlainItem(key: String(decoding: $0.key, as: UTF8.self), value: $0.entry.plainValue) }
    }

    /// The values by key. It also checks that the page lists the keys in ascending order.
    var contents: [String: PlainValue] {
        let keys = plainItems.map(\.key)
        expectEqual(keys, keys.sorted())
        return Dictionary(uniqueKeysWithValues: plainItems.map { ($0.key, $0.value) })
    }
}

extension WatchPage {
    /// The events of each commit.
    var plainCommits: [[PlainEvent]] {
        commits.map { commit in
            commit.events.map { event -> PlainEvent in
                let key = String(decoding: event.key, as: UTF8.self)
                guard let entry = event.entry else { return .delete(key: key) }
                return .put(key: key, value: entry.plainValue)
            }
        }
    }
}
