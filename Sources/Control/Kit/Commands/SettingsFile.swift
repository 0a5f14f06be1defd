/// A node's settings file: sections of named JSON values.
struct SettingsFile: Codable, Equatable {
    enum Value: Codable, Equatable {
        case text(String)
        case number(Int)
        case flag(Bool)
        case list([Value])
        case object([String: Value])

        init(from decoder: any Decoder) throws {
            let container = try decoder.singleValueContainer()
            if let text = try? container.decode(String.self) {
                self = .text(text)
            } else if let number = try? container.decode(Int.self) {
                self = .number(number)
            } else if let flag = try? container.decode(Bool.self) {
                self = .flag(flag)
            } else if let list = try? container.decode([Value].self) {
                self = .list(list)
            } else {
                self = .object(try container.decode([String: Value].self))
            }
        }

        func encode(to encoder: any Encoder) throws {
            switch self {
            case .text(let text): try text.encode(to: encoder)
            case .number(let number): try number.encode(to: encoder)
            case .flag(let flag): try flag.encode(to: encoder)
            case .list(let list): try list.encode(to: encoder)
            case .object(let members): try members.encode(to: encoder)
            }
        }
    }

    var sections: [String: [String: Value]] = [:]

    init() {}

    init(from decoder: any Decoder) throws { sections = try [String: [String: Value]](from: decoder) }

    func encode(to encoder: any Encoder) throws { try sections.encode(to: encoder) }

    subscript(section: String, name: String) -> Value? {
        get { sections[section]?[name] }
        set { sections[section, default: [:]][name] = newValue }
    }
}

extension SettingsFile.Value {
    /// A text, number or list as it is written on a command line.
    var argument: String? {
        switch self {
        case .text(let text): text
        case .number(let number): String(number)
        case .list(let items): items.compactMap(\.argument).joined(separator: ",")
        case .flag, .object: nil
        }
    }

    var members: [String: Self] {
        guard case .object(let members) = self else { return [:] }
        return members
    }
}
