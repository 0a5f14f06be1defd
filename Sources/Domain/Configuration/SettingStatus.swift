package import DomainCore
package import KVStore

/// A setting with its current value and its last change.
package struct SettingStatus: Sendable {
    /// Where the value comes from.
    package enum Source: String, CaseIterable, Sendable {
        case cluster
        /// The options or file of the node that was asked.
        case node
        case `default`
    }

    package let setting: any AnySetting
    package let value: SettingValue
    package let source: Source
    /// The version of the configuration that last changed it, or 0.
    package let version: Int
    /// What a conditional change must present. Changes of other settings leave it as it is.
    package let tag: Timestamp
    package let changedAt: Instant?
    package let changedBy: UserID?
    package let comment: String?

    static func tag(ofVersion version: Int) -> Timestamp { Timestamp(UInt64(version)) }

    init(_ setting: any AnySetting, _ change: ConfigurationChange?, _ settings: ClusterSettings) {
        let stored = change?.value.flatMap(setting.normalized)
        let local = settings.localValue(of: setting.name)
        self.setting = setting
        value = stored ?? local ?? setting.encodedDefault
        source = stored != nil ? .cluster : local != nil ? .node : .default
        version = change?.version ?? 0
        tag = Self.tag(ofVersion: version)
        changedAt = change?.changedAt
        changedBy = change?.changedBy
        comment = change?.comment
    }

    /// Describes `effects` from its own record. A node can set a hold on a copy of the data without a history row.
    init(_ stored: Stored<Effects.Setting>, _ change: ConfigurationChange?) {
        let record = stored.record
        setting = Setting.effects
        value = .text(record.mode.name)
        source = record.mode == .hold || change?.value != nil ? .cluster : .default
        version = change?.version ?? 0
        tag = stored.version
        changedAt = record.changedAt
        changedBy = record.changedBy
        comment = record.comment
    }
}
