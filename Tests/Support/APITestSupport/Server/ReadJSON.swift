import Foundation

/// JSON decoded by a parser that is independent of the API's.
enum ReadJSON: Equatable, Sendable {
    case null
    case bool(Bool)
    case int(Int)
    case fraction(Double)
    case string(String)
    case array([ReadJSON])
    case object([String: ReadJSON])

    /// `JSONDecoder` would find each value's type by throwing, and Swift Testing records a backtrace for every error.
    init(_ bytes: [UInt8]) {
        let isMarkupOrEmpty = bytes.isEmpty || bytes[0] == UInt8(ascii: "<")
        guard !isMarkupOrEmpty,
            let value = try? JSONSerialization.jsonObject(with: Data(bytes), options: .fragmentsAllowed)
        else {
            self = .null
            return
        }
        self.init(parsed: value)
    }

    /// Numbers come last, because a failed cast to a class bridges a whole collection first.
    private init(parsed value: Any) {
        switch value {
        case let text as String: self = .string(text)
        case let members as [String: Any]: self = .object(members.mapValues(ReadJSON.init(parsed:)))
        case let elements as [Any]: self = .array(elements.map(ReadJSON.init(parsed:)))
        case let number as NSNumber: self = ReadJSON(number: number)
        default: self = .null
        }
    }

    private init(number: NSNumber) {
        let fraction = ReadJSON.fraction(number.doubleValue)
        switch String(cString: number.objCType) {
        case "c": self = .bool(number.boolValue)
        case "d": self = Int(exactly: number.doubleValue).map(ReadJSON.int) ?? fraction
        default: self = Int(exactly: number).map(ReadJSON.int) ?? fraction
        }
    }

    var object: [String: ReadJSON]? { if case .object(let members) = self { members } else { nil } }
    var array: [ReadJSON]? { if case .array(let elements) = self { elements } else { nil } }
    var string: String? { if case .string(let text) = self { text } else { nil } }
    var int: Int? { if case .int(let number) = self { number } else { nil } }
    subscript(_ name: String) -> ReadJSON { object?[name] ?? .null }

    subscript(_ index: Int) -> ReadJSON {
        guard let array, array.indices.contains(index) else { return .null }
        return array[index]
    }
}
