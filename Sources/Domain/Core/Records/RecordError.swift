/// Stored data cannot be decoded or is inconsistent, as when a job's record is missing. It means corruption or a bug.
public struct RecordError: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String

    public init(_ description: String) { self.description = description }
}
