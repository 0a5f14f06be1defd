package import DomainCore
import DomainNotifications

/// The event after a change, for webhooks.
package struct EventPayload: WebhookPayload {
    package let event: Event
    package var unknownFields = UnknownFields()

    package var subject: UInt64 { event.id.rawValue }

    init(_ event: Event) { self.event = event }

    package init(from reader: inout RecordReader) throws(RecordError) { event = try reader.record(5) }

    package func write(to writer: inout RecordWriter) { writer.record(5, event) }
}
