package import APIRequestHandling
package import APISharedServices
import NIOCore

extension SettingValue {
    /// Returns nil if the input contains null, a fraction or a number beyond 64 bits.
    package init?(_ input: JSONInput) {
        switch input {
        case .null, .otherNumber: return nil
        case .bool(let flag): self = .boolean(flag)
        case .integer(let number): self = .integer(Int(number))
        case .string(let text): self = .text(text)
        case .array(let inputs):
            let values = inputs.compactMap { SettingValue($0) }
            guard values.count == inputs.count else { return nil }
            self = .list(values)
        case .object(let inputs):
            let members = inputs.compactMap { input in SettingValue(input.value).map { Member(input.name, $0) } }
            guard members.count == inputs.count else { return nil }
            self = .object(members)
        }
    }

    /// Reads a value as it is typed into a form or an option. The setting's rule is not checked.
    package init?(typed text: String, as form: SettingForm) {
        switch form {
        case .text: self = .text(text)
        case .choice(let choices): self = .text(choices.first { $0.lowercased() == text.lowercased() } ?? text)
        case .integer:
            guard let number = Int(text) else { return nil }
            self = .integer(number)
        case .boolean:
            guard let flag = Bool(text.lowercased()) else { return nil }
            self = .boolean(flag)
        case .structured:
            // Phones and word processors replace straight quotation marks.
            let plain = text.replacing("“", with: "\"").replacing("”", with: "\"").replacing("„", with: "\"")
            guard let input = try? JSONParser.parse(ByteBuffer(string: plain)) else { return nil }
            self.init(input)
        }
    }

    package var json: JSON {
        switch self {
        case .boolean(let flag): .bool(flag)
        case .integer(let number): .int(number)
        case .text(let text): .string(text)
        case .list(let values): .array(values.map(\.json))
        case .object(let members): .object(members.map { ($0.name, $0.value.json) })
        }
    }

    /// The value as it is typed: text without quotation marks, anything else as JSON.
    package var typed: String { text ?? spacedJSON }

    private var spacedJSON: String {
        switch self {
        case .boolean, .integer, .text: String(buffer: json.text)
        case .list(let values): "[" + values.map(\.spacedJSON).joined(separator: ", ") + "]"
        case .object(let members):
            "{" + members.map { "\(Self.text($0.name).spacedJSON): \($0.value.spacedJSON)" }.joined(separator: ", ")
                + "}"
        }
    }
}
