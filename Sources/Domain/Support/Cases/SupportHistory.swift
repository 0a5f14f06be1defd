package import DomainCore
import DomainNotifications

/// One change of a case. Entries are only ever appended, and only agents read them.
package struct SupportHistoryEntry: Record, Hashable {
    /// Counts from 1 within the case.
    package let sequence: UInt64
    package let event: SupportCase.Event
    /// The status afterwards.
    package let status: SupportCase.Status
    /// Nil for a job, such as a timer or an erasure, and for a message from an address or a handle.
    package let actor: UserID?
    package let at: Instant
    package let changes: [Change]
    package var unknownFields = UnknownFields()

    /// A member of the API with its new value, or what else the event concerns.
    package struct Change: Record, Hashable {
        package let field: String
        package let value: String?
        package var unknownFields = UnknownFields()

        init(_ field: String, _ value: String?) {
            self.field = field
            self.value = value
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            self.init(try reader.text(1), try reader.text(ifPresent: 2))
        }

        package func write(to writer: inout RecordWriter) {
            writer.text(1, field)
            writer.text(2, value)
        }
    }

    init(
        _ sequence: UInt64,
        _ event: SupportCase.Event,
        status: SupportCase.Status,
        actor: UserID?,
        at: Instant,
        changes: [Change]
    ) {
        self.sequence = sequence
        self.event = event
        self.status = status
        self.actor = actor
        self.at = at
        self.changes = changes
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        sequence = try reader.number(1)
        event = try reader.choice(2)
        status = try reader.choice(3)
        actor = try reader.id(ifPresent: 4)
        at = try reader.instant(5)
        changes = try reader.records(6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, sequence)
        writer.choice(2, event)
        writer.choice(3, status)
        writer.id(4, actor)
        writer.instant(5, at)
        writer.records(6, changes)
    }
}

/// The part of a case's state that requesters must not see. Every change that adds to the history reads and writes it,
/// which serializes those changes.
struct SupportThread: Record, Hashable {
    var historyCount: UInt64 = 0
    var visibleCount: UInt64 = 0
    var internalCount: UInt64 = 0
    /// Organizers who wrote in the case without having raised it.
    var subscribers: [UserID] = []
    /// The `Message-ID` of the latest email from a requester or a correspondent, unless that email was automatic.
    var mailID: String?
    /// The position of the latest visible message.
    var visiblePosition: UInt64 = 0
    /// The language of a requester without an account, unless it is English.
    var language: Language?
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        historyCount = try reader.number(1)
        visibleCount = try reader.number(2)
        internalCount = try reader.number(3)
        subscribers = try reader.numbers(4).map { UserID($0) }
        mailID = try reader.text(ifPresent: 5)
        visiblePosition = try reader.number(ifPresent: 6) ?? 0
        language = try reader.text(ifPresent: 7).flatMap { Language(rawValue: $0) }
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, historyCount)
        writer.number(2, visibleCount)
        writer.number(3, internalCount)
        writer.numbers(4, subscribers.map(\.rawValue))
        writer.text(5, mailID)
        writer.number(6, visiblePosition)
        writer.text(7, language?.rawValue)
    }
}
