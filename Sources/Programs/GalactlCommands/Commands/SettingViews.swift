import FoundationEssentials

/// A setting as returned by the API.
struct SettingView: Codable, Equatable {
    let name: String
    let value: SettingJSON
    let `default`: SettingJSON
    let source: String
    let version: Int
    let summary: String
    let rule: String
    var comment: String?
    var changedAt: String?
    var changedBy: String?

    /// Whether the cluster has a value for it, as it always has for `effects`.
    var isSet: Bool { name == "effects" || source == "cluster" }

    var help: String { "\(summary)\nThe value \(rule). The default is \(`default`.text)." }

    static func write(_ settings: [SettingView], _ format: OutputFormat) throws {
        guard format == .table else { return try JSONOutput.write(settings) }
        let rows = settings.map { setting in
            [
                setting.name, setting.value.text.onOneLine, setting.source, "\(setting.version)",
                setting.changedAt ?? "-", (setting.comment ?? "-").onOneLine,
            ]
        }
        Console.write(Table(["NAME", "VALUE", "SOURCE", "VERSION", "CHANGED", "COMMENT"], rows).text)
    }
}

/// A row of the configuration's history.
struct SettingChangeView: Codable {
    let version: Int
    let name: String?
    let value: SettingJSON?
    let previous: SettingJSON?
    let rollbackTo: Int?
    let comment: String?
    let changedAt: String
    let changedBy: String?

    static func table(_ changes: [SettingChangeView]) -> Table {
        let rows = changes.map { change in
            let text = { (value: SettingJSON?) in change.name == nil ? "-" : value?.text.onOneLine ?? "(unset)" }
            let notes = [change.rollbackTo.map { "(rollback to \($0))" }, change.comment?.onOneLine].compactMap { $0 }
            return [
                "\(change.version)", change.name ?? "-", text(change.value), text(change.previous), change.changedAt,
                change.changedBy ?? "-", notes.isEmpty ? "-" : notes.joined(separator: " "),
            ]
        }
        return Table(["VERSION", "NAME", "VALUE", "PREVIOUS", "CHANGED", "BY", "COMMENT"], rows)
    }
}

/// The value of a setting.
enum SettingJSON: Codable, Equatable, ExpressibleByStringLiteral {
    case string(String)
    case flag(Bool)
    case integer(Int64)
    case list([SettingJSON])
    case object([String: SettingJSON])

    init(stringLiteral text: String) { self = .string(text) }

    /// Reads an argument as JSON unless the setting is a string. What cannot be read is sent as a string, so that the
    /// cluster responds with the setting's rule.
    init(typed text: String, like known: SettingJSON) {
        if case .string = known {
            self = .string(text)
        } else {
            self = (try? JSONDecoder().decode(Self.self, from: Data(text.utf8))) ?? .string(text)
        }
    }

    init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        if let text = try? container.decode(String.self) {
            self = .string(text)
        } else if let flag = try? container.decode(Bool.self) {
            self = .flag(flag)
        } else if let number = try? container.decode(Int64.self) {
            self = .integer(number)
        } else if let values = try? container.decode([Self].self) {
            self = .list(values)
        } else {
            self = .object(try container.decode([String: Self].self))
        }
    }

    func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        switch self {
        case .string(let text): try container.encode(text)
        case .flag(let flag): try container.encode(flag)
        case .integer(let number): try container.encode(number)
        case .list(let values): try container.encode(values)
        case .object(let members): try container.encode(members)
        }
    }

    /// The value as `config set` takes it.
    var text: String {
        if case .string(let text) = self { return text }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return String(decoding: (try? encoder.encode(self)) ?? Data(), as: UTF8.self)
    }
}
