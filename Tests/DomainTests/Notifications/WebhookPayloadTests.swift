import Domain
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainEvents
@testable import DomainNotifications

@Suite struct WebhookPayloadTests {
    /// The job as stored format 2 defines it, with the payload's field between the job's own.
    private struct StoredJob: Record {
        let event: Event
        var unknownFields = UnknownFields()

        init(_ event: Event) { self.event = event }

        init(from reader: inout RecordReader) throws(RecordError) { event = try reader.record(5) }

        func write(to writer: inout RecordWriter) {
            writer.number(1, 7)
            writer.number(2, 3)
            writer.record(5, event)
            writer.number(6, 1_000)
        }
    }

    @Test func payloadFieldsKeepTheirStoredNumbers() throws {
        let currency = try require(Currency("USD"))
        let event = Event(
            id: EventID(9),
            owner: UserID(7),
            organization: nil,
            currency: currency,
            details: .init(name: "Ball")
        )
        let job = WebhookDispatch(
            .eventCancelled,
            EventPayload(event),
            to: OrganizationID(7),
            at: Instant(milliseconds: 1_000)
        )
        expectEqual(job.encoded, StoredJob(event).encoded)
        expectEqual(job.subject, 9)

        let decoded = try WebhookDispatch(encoded: StoredJob(event).encoded)
        expectEqual(decoded.type, .eventCancelled)
        try expectEqual(EventPayload(encoded: decoded.encoded).event, event)
    }
}
