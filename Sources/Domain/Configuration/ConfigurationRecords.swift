package import DomainCore

extension RequestSubject.Kind {
    static let configuration = RequestSubject.Kind(205, isPreexisting: true)
}

/// The subject of a rollback request. A cluster has one configuration.
struct ConfigurationID: Identifier {
    static let only = ConfigurationID(1)

    let rawValue: UInt64

    init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// All keys are in the bucket of ``Effects``, so each change commits in one partition.
package enum ConfigurationKeys {
    /// The prefix that every node polls. Row 0 is the state, and each other row is a node's applied version.
    static let polled = DomainKey(.configuration, in: Bucket(0))
    package static let state = polled.appending(0)
    package static let history = DomainKey(.configurationHistory, in: Bucket(0))

    /// - Precondition: `node` is at least 1.
    static func applied(by node: UInt64) -> DomainKey { polled.appending(node) }

    package static func change(_ version: Int, of name: String?) -> DomainKey {
        history.appendingNewestFirst(UInt64(version)).appending(name ?? "")
    }

    static func entries(of name: String) -> DomainKey { DomainKey(.settingHistory, in: Bucket(0)).appending(name) }

    static func entry(_ version: Int, of name: String) -> DomainKey {
        entries(of: name).appendingNewestFirst(UInt64(version))
    }
}

/// The value that one version gave to a setting.
package struct ConfigurationEntry: Record, Hashable {
    package let name: String
    package let version: Int
    /// Nil if the version removed the stored value.
    package let value: SettingValue?
    package var unknownFields = UnknownFields()

    init(_ name: String, version: Int, value: SettingValue?) {
        self.name = name
        self.version = version
        self.value = value
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(1)
        version = Int(clamping: try reader.number(2))
        value = try reader.settingValue(ifPresent: 3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        writer.number(2, UInt64(version))
        writer.settingValue(3, value)
    }
}

/// The current configuration. Every change reads and rewrites it, which puts the changes in one order.
package struct ConfigurationState: Record, Hashable {
    /// The number of changes so far.
    package internal(set) var version = 0
    /// The latest entry of each setting that was ever changed, sorted by name.
    package private(set) var entries: [ConfigurationEntry] = []
    package var unknownFields = UnknownFields()

    init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        version = Int(clamping: try reader.number(1))
        entries = try reader.records(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, UInt64(version))
        writer.records(2, entries)
    }

    package subscript(name: String) -> ConfigurationEntry? { entries.first { $0.name == name } }

    var values: [String: SettingValue] { entries.reduce(into: [:]) { $0[$1.name] = $1.value } }

    mutating func set(_ entry: ConfigurationEntry) {
        entries = (entries.filter { $0.name != entry.name } + [entry]).sorted { $0.name < $1.name }
    }
}

/// One row of the history: what one version did to one setting.
package struct ConfigurationChange: Record, Hashable {
    package let version: Int
    /// Nil for a rollback that found nothing to restore.
    package let name: String?
    /// Nil if the stored value was removed.
    package let value: SettingValue?
    /// Nil if there was no stored value.
    package let previous: SettingValue?
    package let changedAt: Instant
    /// Nil if the caller was not a user, or has been erased.
    package internal(set) var changedBy: UserID?
    package internal(set) var comment: String?
    /// The version that a rollback restored.
    package let rollbackTo: Int?
    package var unknownFields = UnknownFields()

    init(
        version: Int,
        name: String?,
        value: SettingValue?,
        previous: SettingValue?,
        at now: Instant,
        by author: ConfigurationAuthor,
        rollbackTo: Int?
    ) {
        self.version = version
        self.name = name
        self.value = value
        self.previous = previous
        changedAt = now
        changedBy = author.user
        comment = author.comment
        self.rollbackTo = rollbackTo
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        version = Int(clamping: try reader.number(1))
        name = try reader.text(ifPresent: 2)
        value = try reader.settingValue(ifPresent: 3)
        previous = try reader.settingValue(ifPresent: 4)
        changedAt = try reader.instant(5)
        changedBy = try reader.id(ifPresent: 6)
        comment = try reader.text(ifPresent: 7)
        rollbackTo = try reader.number(ifPresent: 8).map { Int(clamping: $0) }
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, UInt64(version))
        writer.text(2, name)
        writer.settingValue(3, value)
        writer.settingValue(4, previous)
        writer.instant(5, changedAt)
        writer.id(6, changedBy)
        writer.text(7, comment)
        writer.number(8, rollbackTo.map { UInt64($0) })
    }
}

/// The user who makes a change, and their comment.
package struct ConfigurationAuthor: Sendable {
    let user: UserID?
    let comment: String?

    package init(_ user: UserID?, comment: String? = nil) {
        self.user = user
        self.comment = comment
    }
}

/// The version that a node last reported to have applied.
struct AppliedConfiguration: Record {
    let version: Int
    var unknownFields = UnknownFields()

    init(version: Int) { self.version = version }

    init(from reader: inout RecordReader) throws(RecordError) { version = Int(clamping: try reader.number(1)) }

    func write(to writer: inout RecordWriter) { writer.number(1, UInt64(version)) }
}
