import DomainCore

/// Checks that the history has every version once, that each change starts from the value before it, and that the
/// current values agree with it.
///
/// The state sorts before the history, which is newest first.
struct ConfigurationRule: VerificationRule {
    private static let name = "configuration"

    private var state = ConfigurationState()
    /// The oldest version seen so far.
    private var oldest: Int?
    /// For each setting, the oldest change seen so far.
    private var later: [String: ConfigurationChange] = [:]

    mutating func check(_ entry: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch entry.table {
        case .configuration:
            var key = entry.key
            guard try key.number() != 0 else {
                state = try entry.record()
                return state.entries.map(Self.expectChange)
            }
            let applied = try entry.record(AppliedConfiguration.self).version
            if applied > state.version {
                report.breach(Self.name, "a node has applied version \(applied), which is unknown")
            }
            return []
        case .configurationHistory:
            check(try entry.record(ConfigurationChange.self), &report)
            return []
        default: return nil
        }
    }

    private mutating func check(_ change: ConfigurationChange, _ report: inout VerificationReport) {
        let version = change.version
        let expected = oldest.map { $0 - 1 } ?? state.version
        if version != oldest, version != expected {
            report.breach(Self.name, "the history has version \(version) in place of version \(expected)")
        }
        oldest = version
        guard let name = change.name else { return }
        if let next = later.updateValue(change, forKey: name) {
            if next.previous != change.value {
                report.breach(Self.name, "version \(next.version) of \(name) does not follow from version \(version)")
            }
        } else if state[name]?.version != version {
            report.breach(Self.name, "the current value of \(name) is not that of its last change, version \(version)")
        }
    }

    func finish(_ report: inout VerificationReport) {
        guard state.version > 0, oldest != 1 else { return }
        report.breach(Self.name, "the history does not begin with version 1")
    }

    private static func expectChange(_ entry: ConfigurationEntry) -> Expectation {
        let key = ConfigurationKeys.change(entry.version, of: entry.name)
        return Expectation(name, key, "the change of \(entry.name) in version \(entry.version)") {
            (change: ConfigurationChange) in change.value == entry.value
        }
    }
}
