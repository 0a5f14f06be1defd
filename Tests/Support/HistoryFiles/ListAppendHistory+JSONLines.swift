// List-append histories as JSON Lines, one event per line, in time order:
//
//     {"p":0,"type":"invoke","t":0,"value":[["append","x",1],["r","y",null]]}
//     {"p":0,"type":"ok","t":10,"value":[["append","x",1],["r","y",[3,4]]]}
//
// An invocation is completed by its client's next event: `ok`, `fail`, or `info` for an unknown outcome. An invocation
// without a completion also has an unknown outcome.

package import Simulation

extension ListAppendHistory {
    /// Parses a history from JSON Lines.
    package init(jsonLines: [UInt8]) throws(HistoryFormatError) {
        self.init()
        var open: [Int: Int] = [:]
        var elements: [String: Set<Int64>] = [:]
        var lastNs = Int64.min
        try JSONLines.read(jsonLines) { (event: EventLine) in
            let operations = event.value.map(\.operation)
            guard event.t >= lastNs else { throw Field("t").invalid("must not be earlier than the previous line") }
            lastNs = event.t
            if event.type == .invoke {
                guard open[event.p] == nil else {
                    throw Field("p").invalid("the client already has an open invocation")
                }
                for case .append(let key, let element) in operations
                where !elements[key, default: []].insert(element).inserted {
                    throw Field("value").invalid("\(element) is appended to \(key) twice")
                }
                open[event.p] = invoke(client: event.p, operations, at: event.t)
                return
            }
            guard let index = open.removeValue(forKey: event.p) else {
                throw Field("p").invalid("the client has no open invocation")
            }
            guard transactions[index].operations.matches(operations) else {
                throw Field("value").invalid("does not match the invocation")
            }
            if event.type == .ok {
                complete(index, operations, .committed, at: event.t)
            } else {
                complete(index, transactions[index].operations, event.type == .fail ? .failed : .unknown, at: event.t)
            }
        }
    }

    package var jsonLines: [UInt8] {
        get throws {
            var events: [(position: Int, line: EventLine)] = []
            for transaction in transactions {
                events.append((transaction.invokedAt, EventLine(.invoke, of: transaction, at: transaction.invokedNs)))
                guard let position = transaction.returnedAt, let timeNs = transaction.returnedNs else { continue }
                let kind: EventLine.Kind =
                    switch transaction.outcome {
                    case .committed: .ok
                    case .failed: .fail
                    case .unknown: .info
                    }
                events.append((position, EventLine(kind, of: transaction, at: timeNs)))
            }
            return try JSONLines.write(events.sorted { $0.position < $1.position }.map(\.line))
        }
    }
}

private struct EventLine: Codable {
    enum Kind: String, Codable {
        case invoke, ok, fail, info
    }

    let p: Int
    let type: Kind
    let t: Int64
    let value: [OperationList]

    init(_ kind: Kind, of transaction: ListAppendHistory.Transaction, at timeNs: Int64) {
        p = transaction.client
        type = kind
        t = timeNs
        value = transaction.operations.map { OperationList(operation: kind == .ok ? $0 : $0.invoked) }
    }
}

/// An operation as the list of its name, its key, and its element or result.
private struct OperationList {
    let operation: ListAppendHistory.Operation
}

extension OperationList: Codable {
    init(from decoder: any Decoder) throws {
        var items = try decoder.unkeyedContainer()
        let name = try items.decode(String.self)
        // Elle's histories have numbers as keys.
        let key = try (try? items.decode(Int64.self)).map { "\($0)" } ?? items.decode(String.self)
        switch (name, items.count) {
        case ("append", 3): operation = try .append(key: key, element: items.decode(Int64.self))
        case ("r", 3): operation = try .read(key: key, items.decode([Int64]?.self))
        default: throw Field("value").invalid(#"must contain only ["append", key, number] and ["r", key, list]"#)
        }
    }

    func encode(to encoder: any Encoder) throws {
        var items = encoder.unkeyedContainer()
        switch operation {
        case .append(let key, let element):
            try items.encode(contentsOf: ["append", key])
            try items.encode(element)
        case .read(let key, let list):
            try items.encode(contentsOf: ["r", key])
            try items.encode(list)
        }
    }
}

extension [ListAppendHistory.Operation] {
    /// Returns whether `others` could be the completed form of these operations.
    fileprivate func matches(_ others: [ListAppendHistory.Operation]) -> Bool {
        guard count == others.count else { return false }
        return zip(self, others).allSatisfy { own, other in
            switch (own, other) {
            case (.append, .append): own == other
            case (.read(let key, _), .read(let otherKey, _)): key == otherKey
            default: false
            }
        }
    }
}
