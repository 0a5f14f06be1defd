import Domain
import FoundationEssentials

/// Raw settings and their sources. The command line overrides the environment, which overrides the file.
///
/// Settings have dotted names, `http.listen`. In the file that is `{"http": {"listen": …}}`, in the environment
/// `GALA_HTTP_LISTEN`, on the command line `--http-listen`.
struct Settings {
    enum Source: Hashable, CustomStringConvertible {
        case commandLine(String)
        case environment(String)
        case file(String)
        case nowhere(String)

        var description: String {
            switch self {
            case .commandLine(let option): option
            case .environment(let variable): variable
            case .file(let name), .nowhere(let name): name
            }
        }
    }

    enum Value: Hashable {
        case text(String)
        case number(Int)
        case list([String])
        case table([String: String])
        /// Any other JSON value; nil if no setting could accept it.
        case other(SettingValue?)
    }

    /// A validation error of one setting.
    struct Violation: Hashable, CustomStringConvertible {
        let source: Source
        let rule: String

        var description: String { "\(source): \(rule)" }
    }

    /// A deleted setting that one of the sources still has.
    struct Ignored: Hashable {
        let setting: DeletedSettings.Entry
        let source: Source
    }

    /// The names that a source may have.
    private static let acceptedNames = SettingName.allNames + DeletedSettings.all.map(\.name)

    /// The deleted settings that were given, each with the source that takes precedence.
    private(set) var ignored: [Ignored] = []
    private var values: [String: (value: Value, source: Source)] = [:]

    /// Merges all sources.
    ///
    /// - Throws: ``InvalidConfiguration`` if the file is malformed, or with one error per unknown setting.
    init(
        file: [UInt8]?,
        environment: [String: String],
        commandLine: [String: String]
    ) throws(InvalidConfiguration) {
        var violations: [Violation] = []
        if let file {
            guard let members = try? JSONDecoder().decode([String: FileMember].self, from: Data(file)) else {
                throw InvalidConfiguration([
                    Violation(source: .file("the file"), rule: "must be a JSON object of objects")
                ])
            }
            for (section, member) in members { take(section, member, &violations) }
        }
        for name in Self.acceptedNames {
            let variable = SettingName.variable(of: name)
            if let text = environment[variable] { values[name] = (.text(text), .environment(variable)) }
            if let text = commandLine[name] { values[name] = (.text(text), .commandLine(SettingName.option(of: name))) }
        }
        let variables = Self.acceptedNames.map(SettingName.variable(of:))
        for (variable, _) in environment where variable.hasPrefix("GALA_") {
            guard !variables.contains(variable), !Self.others.contains(variable)
            else { continue }
            violations.append(Violation(source: .environment(variable), rule: "is not a setting"))
        }
        if !violations.isEmpty { throw InvalidConfiguration(violations) }
        for setting in DeletedSettings.all {
            guard let given = values.removeValue(forKey: setting.name) else { continue }
            ignored.append(Ignored(setting: setting, source: given.source))
        }
    }

    /// `GALA_` variables that the server or its tools use for other purposes.
    private static let others: Set = [
        "GALA_CONFIG", "GALA_TOKEN", "GALA_AUTHORITY", "GALA_PAGE_FILES", FirstAdministrator.variable,
        "GALA_NAMESPACE", "GALA_LOCK_NAME", "GALA_LOCK_TOKEN", "GALA_LOCK_LEASE",
    ]

    private mutating func take(_ name: String, _ member: FileMember, _ violations: inout [Violation]) {
        if Self.acceptedNames.contains(name) {
            values[name] = (member.value, .file(name))
            return
        }
        guard case .object(let members) = member, SettingName.sections.contains(name) else {
            violations.append(Violation(source: .file(name), rule: "is not a setting"))
            return
        }
        for (inner, member) in members { take(name + "." + inner, member, &violations) }
    }

    /// Returns a setting's value and source; nil if it is not set.
    func value(_ name: SettingName) -> (value: Value, source: Source)? { value(named: name.rawValue) }

    func value(named name: String) -> (value: Value, source: Source)? { values[name] }
}

/// All validation errors of a configuration.
struct InvalidConfiguration: Error, CustomStringConvertible {
    let violations: [Settings.Violation]

    init(_ violations: [Settings.Violation]) { self.violations = violations.sorted { $0.description < $1.description } }

    var description: String { violations.map(\.description).joined(separator: "\n") }
}

/// A JSON value in the configuration file.
private enum FileMember: Decodable {
    case text(String)
    case number(Int)
    case flag(Bool)
    case list([FileMember])
    case object([String: FileMember])
    case other

    init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        if let text = try? container.decode(String.self) {
            self = .text(text)
        } else if let number = try? container.decode(Int.self) {
            self = .number(number)
        } else if let flag = try? container.decode(Bool.self) {
            self = .flag(flag)
        } else if let list = try? container.decode([FileMember].self) {
            self = .list(list)
        } else if let members = try? container.decode([String: FileMember].self) {
            self = .object(members)
        } else {
            self = .other
        }
    }

    /// The value as a setting. An object of strings becomes a table.
    var value: Settings.Value {
        switch self {
        case .text(let text): return .text(text)
        case .number(let number): return .number(number)
        case .list(let list):
            let texts = list.compactMap { $0.settingValue?.text }
            return texts.count == list.count ? .list(texts) : .other(settingValue)
        case .flag, .other: return .other(settingValue)
        case .object(let members):
            var table: [String: String] = [:]
            for (name, member) in members {
                guard case .text(let text) = member else { return .other(settingValue) }
                table[name] = text
            }
            return .table(table)
        }
    }

    private var settingValue: SettingValue? {
        switch self {
        case .text(let text): return .text(text)
        case .number(let number): return .integer(number)
        case .flag(let flag): return .boolean(flag)
        case .other: return nil
        case .list(let list):
            let values = list.compactMap(\.settingValue)
            return values.count == list.count ? .list(values) : nil
        case .object(let members):
            let sorted = members.sorted { $0.key < $1.key }
            let values = sorted.compactMap { name, member in member.settingValue.map { SettingValue.Member(name, $0) } }
            return values.count == members.count ? .object(values) : nil
        }
    }
}
