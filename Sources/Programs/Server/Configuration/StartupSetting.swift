/// Describes a setting that a node reads only at startup.
///
/// `gala serve --help` and `docs/reference/startup-settings.md` show the description, and ``SettingsValidator`` takes
/// an integer's range and default from it.
struct StartupSetting {
    enum Form {
        case required
        case optional
        /// The text describes what applies if the setting is absent.
        case defaults(to: String)
        /// The setting is required if it has no default.
        case integer(ClosedRange<Int>, default: Int?)
    }

    let name: SettingName
    /// The placeholder for the value, such as `file`.
    let valueName: String
    let form: Form
    let summary: String

    init(_ name: SettingName, _ valueName: String, _ form: Form, _ summary: String) {
        self.name = name
        self.valueName = valueName
        self.form = form
        self.summary = summary
    }

    var isRequired: Bool {
        switch form {
        case .required, .integer(_, nil): true
        default: false
        }
    }

    var defaultText: String? {
        switch form {
        case .required, .optional: nil
        case .defaults(let text): text
        case .integer(_, let number): number.map(String.init)
        }
    }
}
