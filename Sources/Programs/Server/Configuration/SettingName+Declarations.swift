import API
import ArgumentParser
import Domain

/// A name is declared either by a ``StartupSetting`` or, if it can change at run time, by a capability.
extension SettingName {
    private var startupSetting: StartupSetting? { StartupSetting.all.first { $0.name == self } }

    private var runTimeSetting: (any AnySetting)? { CapabilitySettings.all.first { $0.name == rawValue } }

    /// The range and the default of an integer setting.
    var integerRule: (range: ClosedRange<Int>, fallback: Int?) {
        if case .integer(let range, let fallback) = startupSetting?.form { return (range, fallback) }
        guard let setting = runTimeSetting, case .integer(let range) = setting.form,
            case .integer(let fallback) = setting.encodedDefault
        else { preconditionFailure("\(rawValue) is not declared as an integer") }
        return (range, fallback)
    }

    /// The help of the setting's option.
    var help: ArgumentHelp {
        guard let setting = startupSetting else {
            let text = runTimeSetting.map { "\($0.summary) The value \($0.rule). Default: \($0.encodedDefault.typed)." }
            return ArgumentHelp(text ?? "", valueName: "value")
        }
        var sentences = [setting.summary]
        if case .integer(let range, _) = setting.form {
            sentences.append("From \(range.lowerBound) to \(range.upperBound).")
        }
        if let text = setting.defaultText { sentences.append("Default: \(text).") }
        if setting.isRequired { sentences.append("Required.") }
        return ArgumentHelp(sentences.joined(separator: " "), valueName: setting.valueName)
    }
}
