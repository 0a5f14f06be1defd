import FoundationEssentials

/// JSON decoded by a parser that is independent of the API's.
enum ReadJSON: Decodable, Equatable, Sendable {
    case null
    case bool(Bool)
    case int(Int)
    case fraction(Double)
    case string(String)
    case array([ReadJSON])
    case object([String: ReadJSON])

    init(_ bytes: [UInt8]) { self = (try? JSONDecoder().decode(ReadJSON.self, from: Data(bytes))) ?? .null }

    init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        // Each wrong guess throws an error, which is slow, so the common types come first.
        if container.decodeNil() {
            self = .null
        } else if let value = try? container.decode(String.self) {
            self = .string(value)
        } else if let value = try? container.decode(Int.self) {
            self = .int(value)
        } else if let value = try? container.decode([String: ReadJSON].self) {
            self = .object(value)
        } else if let value = try? container.decode(Bool.self) {
            self = .bool(value)
        } else if let value = try? container.decode([ReadJSON].self) {
            self = .array(value)
        } else {
            self = .fraction(try container.decode(Double.self))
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
