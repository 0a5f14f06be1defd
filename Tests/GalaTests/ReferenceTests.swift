import Domain
import TestAssertions
import Testing

@testable import GalaServer

/// Generates the reference page of the server's own settings.
@Suite struct ReferenceTests {
    @Test func startupSettingsPageMatchesTheDeclarations() throws {
        let rows = StartupSetting.all.sorted { $0.name.rawValue < $1.name.rawValue }.map { setting in
            var values = setting.valueName.replacing("|", with: ", ")
            if case .integer(let range, _) = setting.form { values = "\(range.lowerBound) to \(range.upperBound)" }
            let absent = setting.isRequired ? "required" : "none"
            return ["`\(setting.name.rawValue)`", setting.defaultText ?? absent, values, setting.summary]
        }
        try ReferencePage("startup-settings").expect(
            """
            # Startup settings

            A node reads these settings from its options, its environment or its file when it starts.
            [Configuration](../operating/configuration.md#startup-settings) explains how to change them.

            \(ReferencePage.table(["setting", "default", "values", "meaning"], rows))
            """
        )
    }

    @Test func eachSettingThatCannotChangeAtRunTimeIsDeclaredOnce() {
        expectEqual(StartupSetting.all.map(\.name.rawValue).sorted(), StartupSettings.groups.flatMap(\.names).sorted())
    }
}
