package import DomainCore
import DomainNotifications

/// The reservation after a payment or a refund, for webhooks.
package struct ReservationPayload: WebhookPayload {
    package let reservation: Reservation
    package var unknownFields = UnknownFields()

    package var subject: UInt64 { reservation.id.rawValue }

    init(_ reservation: Reservation) {
        var plain = reservation
        plain.billing = nil
        self.reservation = plain
    }

    package init(from reader: inout RecordReader) throws(RecordError) { reservation = try reader.record(7) }

    package func write(to writer: inout RecordWriter) { writer.record(7, reservation) }
}

/// A check-in, for webhooks.
package struct CheckInPayload: WebhookPayload {
    package let checkIn: CheckIn
    package var unknownFields = UnknownFields()

    package var subject: UInt64 { checkIn.ticket.rawValue }

    init(_ checkIn: CheckIn) { self.checkIn = checkIn }

    package init(from reader: inout RecordReader) throws(RecordError) { checkIn = try reader.record(8) }

    package func write(to writer: inout RecordWriter) { writer.record(8, checkIn) }
}
