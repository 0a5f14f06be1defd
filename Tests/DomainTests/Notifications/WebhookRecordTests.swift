import DomainCore
import TestAssertions
import Testing

@testable import DomainNotifications

@Suite struct WebhookRecordTests {
    /// A webhook as a later release stores it, with an event type that this one does not know.
    private struct LaterWebhook: Record {
        var events: [UInt64] = [WebhookEvent.eventUpdated.rawValue, 999]
        var unknownFields = UnknownFields()

        init() {}

        init(from reader: inout RecordReader) throws(RecordError) { events = try reader.numbers(5) }

        func write(to writer: inout RecordWriter) {
            writer.number(1, 1)
            writer.number(2, 2)
            writer.text(3, "https://example.org/")
            writer.flag(4, true)
            writer.numbers(5, events)
            writer.number(6, 1)
            writer.number(7, 0)
            writer.bytes(8, [1])
        }
    }

    @Test func unknownEventTypesSurviveARewriteUntilTheListIsReplaced() throws {
        var webhook = try Webhook(encoded: LaterWebhook().encoded)
        expectEqual(webhook.events, [.eventUpdated])
        webhook.status = .disabled
        try expectEqual(LaterWebhook(encoded: webhook.encoded).events, [2, 999])
        webhook.events = [.eventCancelled]
        try expectEqual(LaterWebhook(encoded: webhook.encoded).events, [3])
    }
}
