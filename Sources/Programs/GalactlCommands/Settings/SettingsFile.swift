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

    struct Name: Hashable, CustomStringConvertible {
        static let accounts = Self(section: "security", member: "accounts")
        static let tokenKeys = Self(section: "security", member: "tokenKeys")
        private static let fileSuffixes = ["accounts", "authority", "certificate", "key", "keys", "secrets"]

        let section: String
        let member: String

        var description: String { "\(section).\(member)" }
        /// Whether the setting's value is the path of a file.
        var isFile: Bool { Self.fileSuffixes.contains { member.lowercased().hasSuffix($0) } }
    }

    var sections: [String: [String: Value]] = [:]
    /// The settings outside any section. The only one, `memory`, is the node's own.
    var scalars: [String: Value] = [:]

    init() {}

    init(from decoder: any Decoder) throws {
        for (name, value) in try [String: Value](from: decoder) {
            if case .object(let members) = value { sections[name] = members } else { scalars[name] = value }
        }
    }

    func encode(to encoder: any Encoder) throws {
        let objects = sections.filter { !$0.value.isEmpty }.mapValues { Value.object($0) }
        try objects.merging(scalars) { section, _ in section }.encode(to: encoder)
    }

    /// The names in all sections, sorted.
    var names: [Name] {
        sections.flatMap { section, members in members.keys.map { Name(section: section, member: $0) } }
            .sorted { $0.description < $1.description }
    }

    subscript(section: String, name: String) -> Value? {
        get { sections[section]?[name] }
        set { sections[section, default: [:]][name] = newValue }
    }

    subscript(name: Name) -> Value? {
        get { self[name.section, name.member] }
        set { self[name.section, name.member] = newValue }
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
