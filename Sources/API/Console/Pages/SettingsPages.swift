import APIPageFramework
import APIRequestHandling
import APISiteServices
import APIStore
import HTTPTypes
import Hummingbird
import KVStore

/// The console's equivalent of `galactl config get`, `set` and `unset`.
struct SettingsPages: PlatformPageGroup {
    static let path = "/console/settings"

    private let store: ConfigurationStore
    private let poller: ConfigurationPoller
    private let inspector: any ClusterInspector
    private let hasSite: Bool

    init(_ services: PageServices, _ platform: Platform) {
        store = platform.configuration
        poller = platform.configurationPoller
        inspector = services.inspector
        hasSite = services.api.hasSite
    }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, for: .admins, show: list),
            PageRoute(
                Self.path + "/{name}",
                for: .admins,
                performing: [.put("/v1/config/{name}"), .delete("/v1/config/{name}")],
                show: show,
                send: change
            ),
        ]
    }

    // MARK: All settings

    /// The only settings that are listed when the cluster runs without the fundraising site.
    private static let clusterSettings: Set = [
        "effects", "http.userRequestsPerSecond", "log.level", "security.tokenSeconds",
    ]

    private struct Row: Sendable {
        let name: String
        let value: String
        let summary: String
        /// Whether the value was set for the whole cluster.
        let isStored: Bool
        /// Whether the value comes from this node's own configuration.
        let isLocal: Bool

        init(_ status: SettingStatus) {
            name = status.setting.name
            value = status.value.displayed
            summary = status.setting.summary
            isStored = status.source == .cluster
            isLocal = status.source == .node
        }
    }

    private struct NodeRow: Sendable {
        let id: UInt64
        /// The version of the configuration that the node has applied, as far as this node knows.
        let applied: Int
        let isCurrent: Bool
        let isDown: Bool
    }

    /// Settings that only a node's options and file can set, with the reason.
    private struct StartupRow: Sendable {
        let names: String
        let reason: String
    }

    private struct ListView: Sendable {
        let version: Int
        let wasRestored: Bool
        let nodes: [NodeRow]
        let rows: [Row]
        let startup: [StartupRow]
    }

    @Sendable private func list(_ call: PageCall) async throws -> PageReply {
        let (version, settings) = try await store.all()
        let report = await inspector.report()
        let view = ListView(
            version: version,
            wasRestored: call.query["restored"] != nil,
            nodes: report.nodes.map { node in
                let applied = poller.version(of: node.id, askedAt: report.answeredBy)
                return NodeRow(
                    id: node.id,
                    applied: applied,
                    isCurrent: applied >= version,
                    isDown: node.state == .down
                )
            },
            rows: settings.map(Row.init).filter { hasSite || Self.clusterSettings.contains($0.name) },
            startup: StartupSettings.groups.map {
                StartupRow(names: $0.names.joined(separator: ", "), reason: $0.reason)
            }
        )
        return .page("console-settings", view, title: "Settings")
    }

    // MARK: One setting

    private struct Choice: Sendable {
        let word: String
        let isChosen: Bool
    }

    private struct EditView: Sendable {
        let setting: Row
        let rule: String
        let fallback: String
        let builtIn: String
        let choices: [Choice]
        let isNumber: Bool
        let isStructured: Bool
        let wasSaved: Bool
        let changed: String?
        let reason: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let status = try await store.status(of: call.part("name"))
        let setting = status.setting
        let form = call.form.editing(version: status.tag) { Self.suggest(status, in: &$0) }
        let words: [String] =
            switch setting.form {
            case .boolean: ["true", "false"]
            case .choice(let words): words
            case .integer, .text, .structured: []
            }
        let view = EditView(
            setting: Row(status),
            rule: "The value \(setting.rule).",
            fallback: fallback(of: setting).displayed,
            builtIn: setting.encodedDefault.displayed,
            choices: words.map { Choice(word: $0, isChosen: $0 == form.text("value")) },
            isNumber: status.value.integer != nil,
            isStructured: setting.form == .structured,
            wasSaved: call.request.isRead && call.query["saved"] != nil,
            changed: status.changedAt?.consoleText,
            reason: status.comment
        )
        return .page("console-setting", view, title: setting.name, form: form)
    }

    /// Returns the value that applies once the cluster's value is removed: this node's own value, or else the default.
    private func fallback(of setting: any AnySetting) -> SettingValue {
        store.settings.localValue(of: setting.name) ?? setting.encodedDefault
    }

    private static func suggest(_ status: SettingStatus, in form: inout Form) {
        form.suggest(status.value.typed, for: "value")
        form.requireBaseline()
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let setting = try store.declaration(of: call.part("name"))
        let isRemoval = call.form.text("step") == "remove"
        var sent = call
        if isRemoval { sent.form.put(fallback(of: setting).typed, for: "value") }
        try await call.savingChanges {
            let current = try await store.status(of: setting.name)
            let (value, comment) = try sent.merging { Self.suggest(current, in: &$0) }.read { form in
                (
                    isRemoval ? nil : Self.value(of: setting, in: &form),
                    form.optional("comment", "Reason", .text(1...200))
                )
            }
            // After a double click, the second request finds the change already made.
            guard (current.source == .cluster ? current.value : nil) != value else { return }
            let author = ConfigurationAuthor(call.optionalUser, comment: comment)
            _ = try await store.set(setting.name, to: value, ifTag: current.tag, by: author)
        }
        return .redirect("\(Self.path)/\(setting.name)?saved")
    }

    private static func value(of setting: any AnySetting, in form: inout Form) -> SettingValue? {
        let value = SettingValue(typed: form.text("value") ?? "", as: setting.form).flatMap(setting.normalized)
        if value == nil { form.refuse("value", "Value", "The value \(setting.rule).") }
        return value
    }
}

extension SettingValue {
    /// Like ``typed``, but never empty.
    var displayed: String { typed.isEmpty ? "(empty)" : typed }
}
