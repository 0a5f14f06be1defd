import NIOCore

/// Serialized events. Any number of clients can share them, and each gets them in one write.
package struct FeedUpdate: Sendable {
    /// The usual pause between two updates. Sending does not enforce it: see ``FeedClient/pace(sleep:)``.
    package static let interval = Duration.seconds(1)

    private(set) var text = ByteBuffer()

    package init() {}

    /// - Parameters:
    ///   - id: The ID that a client sends as `Last-Event-ID` to resume.
    ///   - event: The event type, or nil for `message`.
    package mutating func append<Value>(_ value: Value, as schema: ResponseSchema<Value>, id: String, event: String?) {
        precondition(!id.contains { $0.isNewline || $0 == "\0" }, "an event ID must be a single line")
        text.writeString("id: \(id)\n")
        if let event { text.writeString("event: \(event)\n") }
        text.writeStaticString("data: ")
        // Serialized JSON contains no line breaks.
        schema.write(value, &text)
        text.writeStaticString("\n\n")
    }
}
