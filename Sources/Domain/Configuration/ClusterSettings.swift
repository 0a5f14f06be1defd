package import DomainCore
import Synchronization  // impure: a briefly held lock, so that settings can be read without suspending

/// The values of all settings that are in effect on this node.
///
/// A value stored in the cluster wins over one from the node's options or file, which wins over the default. Nodes
/// apply a change at different moments, so no invariant may depend on all of them having the same value.
package final class ClusterSettings: Sendable {
    private struct State {
        var local: [String: any Sendable] = [:]
        var encodedLocal: [String: SettingValue] = [:]
        var stored: [String: any Sendable] = [:]
        var ignored: [DeletedSettings.Entry] = []
        var version = 0
        var observers: [@Sendable (ClusterSettings) -> Void] = []
    }

    /// The declared settings, sorted by name.
    package let all: [any AnySetting]
    private let state = Mutex(State())
    /// Held while observers run, so that the last of them to run sees the last change.
    private let notifying = Mutex(())

    package init(_ settings: [any AnySetting] = []) {
        all = settings.sorted { $0.name < $1.name }
        precondition(Set(all.map(\.name)).count == all.count, "a setting is declared twice")
    }

    /// Collects the settings of all capabilities that are a ``SettingsProvider``.
    package convenience init(of capabilities: [any Capability.Type]) {
        self.init(capabilities.flatMap { ($0 as? any SettingsProvider.Type)?.settings ?? [] })
    }

    /// Returns the value in effect.
    package subscript<Value>(setting: Setting<Value>) -> Value {
        self[ifSet: setting] ?? setting.defaultValue
    }

    /// Returns the value that the cluster or the node has set; nil if neither has.
    package subscript<Value>(ifSet setting: Setting<Value>) -> Value? {
        state.withLock { $0.stored[setting.name] ?? $0.local[setting.name] }.flatMap { $0 as? Value }
    }

    /// The version of the cluster's configuration that this node has applied.
    package var version: Int { state.withLock { $0.version } }

    /// The deleted settings for which the cluster's configuration still has a value.
    package var ignored: [DeletedSettings.Entry] { state.withLock { $0.ignored } }

    /// Returns the declaration of a setting; nil if this release has none of that name.
    package func setting(named name: String) -> (any AnySetting)? { all.first { $0.name == name } }

    /// Returns the value from this node's options or file, which applies while the cluster has none.
    package func localValue(of name: String) -> SettingValue? { state.withLock { $0.encodedLocal[name] } }

    /// Sets this node's own value. The rule is not checked.
    package func set<Value>(_ setting: Setting<Value>, to value: Value) {
        let encoded = setting.encode(value)
        update {
            $0.local[setting.name] = value
            $0.encodedLocal[setting.name] = encoded
        }
    }

    /// Sets this node's own values, from its options and file. Values that break their rule are ignored.
    package func setLocalValues(_ values: [String: SettingValue]) {
        update { state in
            for setting in all {
                guard let value = values[setting.name], let decoded = setting.decode(value) else { continue }
                state.local[setting.name] = decoded
                state.encodedLocal[setting.name] = setting.normalized(value)
            }
        }
    }

    /// Calls `observer` now and after each change. It must not change settings.
    package func observe(_ observer: @escaping @Sendable (ClusterSettings) -> Void) {
        update { $0.observers.append(observer) }
    }

    /// Applies the cluster's values, unless a later version has been applied.
    ///
    /// Another release may have stored names or values that this one does not accept. They are ignored.
    func apply(_ configuration: ConfigurationState) {
        let values = configuration.values
        let version = configuration.version
        guard version > self.version else { return }
        var decoded: [String: any Sendable] = [:]
        for setting in all { decoded[setting.name] = values[setting.name].flatMap(setting.decode) }
        update { state in
            guard version > state.version else { return }
            state.stored = decoded
            state.ignored = DeletedSettings.all.filter { values[$0.name] != nil }
            state.version = version
        }
    }

    private func update(_ change: (inout State) -> Void) {
        let observers = state.withLock { state in
            change(&state)
            return state.observers
        }
        notifying.withLock { _ in
            for observer in observers { observer(self) }
        }
    }
}
