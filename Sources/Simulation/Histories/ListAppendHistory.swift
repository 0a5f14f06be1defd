// A history of transactions that append to lists and read whole lists. Elements are unique per key, so a read reveals
// which transactions preceded it, in which order, and which did not (Kingsbury and Alvaro, Elle, VLDB 2020).

/// A history of list-append transactions, recorded as it happens.
///
/// The recording order defines the order of events. Their times are only informational.
public struct ListAppendHistory: Sendable, Equatable {
    /// A part of a transaction.
    public enum Operation: Sendable, Equatable {
        case append(key: String, element: Int64)

        /// Reads a whole list. The result is nil while unknown.
        case read(key: String, [Int64]?)

        /// The operation as it was invoked, without the result of a read.
        public var invoked: Operation {
            if case .read(let key, _) = self { .read(key: key, nil) } else { self }
        }
    }

    public enum Outcome: Sendable, Equatable {
        case committed
        /// Definitely not committed.
        case failed
        /// It may commit at any later time, or never.
        case unknown
    }

    /// One transaction of one client.
    public struct Transaction: Sendable, Equatable {
        public let client: Int
        public internal(set) var operations: [Operation]
        /// The invocation time, in nanoseconds.
        public let invokedNs: Int64
        /// The return time, or nil if there was no response.
        public internal(set) var returnedNs: Int64?
        public internal(set) var outcome = Outcome.unknown

        /// The position of the invocation among the history's events. `returnedAt` is that of the response.
        package let invokedAt: Int
        package internal(set) var returnedAt: Int?
    }

    /// All transactions, in invocation order.
    public private(set) var transactions: [Transaction] = []

    private var eventCount = 0

    public init() {}

    /// The number of transactions with unknown outcome.
    public var unknownCount: Int { transactions.count { $0.outcome == .unknown } }

    /// Records an invocation and returns the transaction's index.
    public mutating func invoke(client: Int, _ operations: [Operation], at nowNs: Int64) -> Int {
        transactions.append(
            Transaction(client: client, operations: operations, invokedNs: nowNs, invokedAt: eventCount)
        )
        eventCount += 1
        return transactions.count - 1
    }

    /// Records the results and outcome of the transaction at `index`.
    public mutating func complete(_ index: Int, _ operations: [Operation], _ outcome: Outcome, at nowNs: Int64) {
        precondition(transactions[index].returnedAt == nil, "a transaction completes once")
        transactions[index].operations = operations
        transactions[index].outcome = outcome
        transactions[index].returnedNs = nowNs
        transactions[index].returnedAt = eventCount
        eventCount += 1
    }
}

extension ListAppendHistory.Transaction: CustomStringConvertible {
    /// The transaction in one line, as `client 3 [10, 25] append x 4, read y → [1, 2]: committed`.
    public var description: String {
        let done = operations.map { "\($0)" }.joined(separator: ", ")
        return "client \(client) [\(invokedNs), \(returnedNs.map { "\($0)" } ?? "…")] \(done): \(outcome)"
    }
}

extension ListAppendHistory.Operation: CustomStringConvertible {
    private static let shownElements = 12

    /// A short description. Only the end of a long list is shown.
    public var description: String {
        switch self {
        case .append(let key, let element): return "append \(key) \(element)"
        case .read(let key, nil): return "read \(key)"
        case .read(let key, let list?):
            let shown = list.suffix(Self.shownElements).map { "\($0)" }.joined(separator: ", ")
            return "read \(key) → [\(list.count > Self.shownElements ? "…, " : "")\(shown)]"
        }
    }
}
