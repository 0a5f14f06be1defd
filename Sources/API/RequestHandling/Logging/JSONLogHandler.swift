public import Logging
import NIOCore

/// Writes each log entry as one line of JSON, `{"time", "level", "message", "logger", …metadata}`. Lines from different
/// threads do not interleave, and log collectors need no parsing rules.
public struct JSONLogHandler: LogHandler {
    public var metadata: Logger.Metadata
    public var logLevel: Logger.Level {
        get { ownLevel ?? sharedLevel.level }
        set { ownLevel = newValue }
    }
    public var metadataProvider: Logger.MetadataProvider?

    private let label: String
    private let sharedLevel: SharedLogLevel
    /// A level that was set on this logger alone.
    private var ownLevel: Logger.Level?
    private let write: @Sendable (ByteBuffer) -> Void

    /// Creates a handler that writes to standard error. If the reader stalls, lines are dropped rather than blocking.
    public init(label: String, level: Logger.Level, metadata: Logger.Metadata = [:]) {
        self.init(label: label, level: level, metadata: metadata, write: LineWriter.standardError.write)
    }

    /// Creates a handler that writes to standard error, at a level that can change.
    package init(label: String, following level: SharedLogLevel, metadata: Logger.Metadata = [:]) {
        self.init(label: label, following: level, metadata: metadata, write: LineWriter.standardError.write)
    }

    init(
        label: String,
        level: Logger.Level,
        metadata: Logger.Metadata = [:],
        write: @escaping @Sendable (ByteBuffer) -> Void
    ) {
        self.init(label: label, following: SharedLogLevel(level), metadata: metadata, write: write)
    }

    init(
        label: String,
        following level: SharedLogLevel,
        metadata: Logger.Metadata = [:],
        write: @escaping @Sendable (ByteBuffer) -> Void
    ) {
        self.label = label
        sharedLevel = level
        self.metadata = metadata
        self.write = write
    }

    public subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    public func log(event: LogEvent) {
        var all = metadata
        if let provided = metadataProvider?.get() { all.merge(provided) { $1 } }
        if let own = event.metadata { all.merge(own) { $1 } }
        var members: [(name: String, value: JSON)] = [
            ("time", .string(WallClock.text(WallClock.now()))),
            ("level", .string(event.level.rawValue)),
            ("message", .string(event.message.description)),
            ("logger", .string(label)),
        ]
        let taken: Set = ["time", "level", "message", "logger"]
        for (name, value) in all.sorted(by: { $0.key < $1.key }) {
            members.append((taken.contains(name) ? "metadata." + name : name, Self.json(value)))
        }
        var line = JSON.object(members).text
        line.writeStaticString("\n")
        write(line)
    }

    private static func json(_ value: Logger.Metadata.Value) -> JSON {
        switch value {
        case .string(let text): .string(text)
        case .stringConvertible(let number as Int): .int(number)
        case .stringConvertible(let value): .string(value.description)
        case .array(let values): .array(values.map(json))
        case .dictionary(let values):
            .object(values.sorted { $0.key < $1.key }.map { ($0.key, json($0.value)) })
        }
    }
}
