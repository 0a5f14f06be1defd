// Register histories as JSON Lines, one operation per line, in a format that other checkers also read:
//
//     {"p":0,"call":0,"ret":10,"op":{"f":"put","k":"x","v":"1"},"out":{}}
//     {"p":1,"call":5,"ret":null,"op":{"f":"cas","k":"x","e":"1","v":"2"},"out":{}}
//     {"p":2,"call":20,"ret":30,"op":{"f":"get","k":"x"},"out":{"v":null}}

package import Simulation

extension RegisterOperation: LineOperation {
    package init(op: KeyedDecodingContainer<Field>) throws {
        let action: Action =
            switch try op.decode(String.self, forKey: "f") {
            case "get": .get
            case "put": try .put(op.decode(String.self, forKey: "v"))
            case "cas":
                try .cas(expected: op.decode(String?.self, forKey: "e"), new: op.decode(String?.self, forKey: "v"))
            case "del": .del
            default: throw Field("op.f").invalid(#"must be "get", "put", "cas" or "del""#)
            }
        self.init(key: try op.decode(String.self, forKey: "k"), action: action)
    }

    package func encode(op: inout KeyedEncodingContainer<Field>) throws {
        try op.encode(key, forKey: "k")
        switch action {
        case .get:
            try op.encode("get", forKey: "f")
        case .put(let value):
            try op.encode("put", forKey: "f")
            try op.encode(value, forKey: "v")
        case .cas(let expected, let new):
            try op.encode("cas", forKey: "f")
            try op.encode(expected, forKey: "e")
            try op.encode(new, forKey: "v")
        case .del:
            try op.encode("del", forKey: "f")
        }
    }

    package func response(out: KeyedDecodingContainer<Field>) throws -> Response {
        switch action {
        case .get: try .value(out.decode(String?.self, forKey: "v"))
        case .put, .del: .done
        case .cas: try .swapped(out.decode(Bool.self, forKey: "ok"))
        }
    }

    package static func encode(_ response: Response, out: inout KeyedEncodingContainer<Field>) throws {
        switch response {
        case .value(let value): try out.encode(value, forKey: "v")
        case .swapped(let swapped): try out.encode(swapped, forKey: "ok")
        case .done: break
        }
    }
}
