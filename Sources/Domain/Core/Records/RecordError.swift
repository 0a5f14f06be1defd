/// Stored bytes cannot be decoded. This indicates corruption or a bug; no caller input can cause it.
public struct RecordError: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String

    public init(_ description: String) { self.description = description }
}
