// Histories of transactions over integers as JSON Lines, one transaction per line:
//
//     {"p":0,"call":0,"ret":10,"op":{"t":[["w","a",100],["r","b"]]},"out":{"ok":true,"r":{"b":null}}}
//     {"p":1,"call":5,"ret":null,"op":{"t":[["add","a",-80,0],["add","e",80]]},"out":{}}
//
// The fourth element of `add` is a floor. A transaction that is not ok had no effect. `"why":"bound"` claims that a
// floor prevented it, and the checker verifies that claim.

package import Simulation

extension TransactionOperation: LineOperation {
    package init(op: KeyedDecodingContainer<Field>) throws {
        var list = try op.nestedUnkeyedContainer(forKey: "t")
        var actions: [Action] = []
        while !list.isAtEnd {
            var items = try list.nestedUnkeyedContainer()
            let name = try items.decode(String.self)
            let key = try items.decode(String.self)
            switch (name, items.count) {
            case ("r", 2): actions.append(.read(key: key))
            case ("w", 3): try actions.append(.write(key: key, items.decode(Int64.self)))
            case ("add", 3), ("add", 4):
                let delta = try items.decode(Int64.self)
                try actions.append(.add(key: key, delta: delta, floor: items.decodeIfPresent(Int64.self)))
            default:
                throw Field("op.t")
                    .invalid(#"must contain only ["r", key], ["w", key, number] and ["add", key, delta, floor]"#)
            }
        }
        self.init(actions)
    }

    package func encode(op: inout KeyedEncodingContainer<Field>) throws {
        var list = op.nestedUnkeyedContainer(forKey: "t")
        for action in actions {
            var items = list.nestedUnkeyedContainer()
            switch action {
            case .read(let key):
                try items.encode(contentsOf: ["r", key])
            case .write(let key, let value):
                try items.encode(contentsOf: ["w", key])
                try items.encode(value)
            case .add(let key, let delta, let floor):
                try items.encode(contentsOf: ["add", key])
                try items.encode(contentsOf: [delta, floor])
            }
        }
    }

    package func response(out: KeyedDecodingContainer<Field>) throws -> Response {
        guard try out.decode(Bool.self, forKey: "ok") else {
            return try .refused(isBound: out.decodeIfPresent(String.self, forKey: "why") == "bound")
        }
        var reads: [String: Int64?] = [:]
        for case .read(let key) in actions {
            let results = try out.nestedContainer(keyedBy: Field.self, forKey: "r")
            try reads.updateValue(results.decode(Int64?.self, forKey: Field(stringValue: key)), forKey: key)
        }
        return .committed(reads: reads)
    }

    package static func encode(_ response: Response, out: inout KeyedEncodingContainer<Field>) throws {
        switch response {
        case .refused(let isBound):
            try out.encode(false, forKey: "ok")
            if isBound { try out.encode("bound", forKey: "why") }
        case .committed(let reads):
            try out.encode(true, forKey: "ok")
            try out.encode(reads, forKey: "r")
        }
    }
}
