import API
import Domain

/// The settings that capabilities declare. Each is accepted in the file, the environment and as an option, like those
/// that have a ``SettingName``.
enum CapabilitySettings {
    /// The option to which ``rewriting(_:)`` maps the others.
    static let option = "capability-setting"

    /// All that a node can give a value. `effects` is cluster-wide by nature, and has `--hold-effects`.
    static let all = ClusterSettings(of: Capabilities.all).all.filter {
        $0.name != Setting.effects.name && $0.hook == nil
    }

    /// Those that have no ``SettingName``.
    static let further = all.filter { SettingName(rawValue: $0.name) == nil }

    /// A list of the further options, for `--help`.
    static var help: String {
        further.map { "  \(SettingName.option(of: $0.name)) <value>" }.joined(separator: "\n")
    }

    /// Rewrites `--reports-running 4` as `--capability-setting=reports.running=4`, because the argument parser only
    /// knows options that are declared as properties. It rewrites the options of deleted settings too.
    static func rewriting(_ arguments: [String]) -> [String] {
        let names = further.map(\.name) + DeletedSettings.all.map(\.name)
        var rest = arguments[...]
        var rewritten: [String] = []
        while let argument = rest.popFirst() {
            let parts = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard let name = names.first(where: { SettingName.option(of: $0) == parts[0] }) else {
                rewritten.append(argument)
                continue
            }
            let value = parts.count == 2 ? String(parts[1]) : rest.popFirst() ?? ""
            rewritten.append("--\(option)=\(name)=\(value)")
        }
        return rewritten
    }
}

extension SettingsValidator {
    /// Returns the values that this node gives to settings that can also be changed at run time.
    mutating func localValues() -> [String: SettingValue] {
        var values: [String: SettingValue] = [:]
        for setting in CapabilitySettings.all {
            guard let (given, source) = settings.value(named: setting.name) else { continue }
            values[setting.name] = given.settingValue(as: setting.form).flatMap(setting.normalized)
            // The others are validated where they are read.
            if values[setting.name] == nil, SettingName(rawValue: setting.name) == nil {
                violations.append(Settings.Violation(source: source, rule: setting.rule))
            }
        }
        return values
    }
}

extension Settings.Value {
    fileprivate func settingValue(as form: SettingForm) -> SettingValue? {
        switch self {
        case .text(let text): SettingValue(typed: text, as: form)
        case .number(let number): .integer(number)
        case .list(let texts): .list(texts.map { .text($0) })
        case .table(let table): .object(table.sorted { $0.key < $1.key }.map { .init($0.key, .text($0.value)) })
        case .other(let value): value
        }
    }
}
