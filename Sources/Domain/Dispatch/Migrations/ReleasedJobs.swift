import DomainCore

/// The forms in which a ``DispatchEvent`` was queued below level 7. Such a job may be due long after the migration.
enum ReleasedJobs {
    static func handlers(_ notifier: DispatchNotifier) -> [JobHandler] {
        [
            JobHandler.commit(ForManagers.self) { try await notifier.notify($0.event, $1) },
            JobHandler.commit(ForParty.self) { try await notifier.notify($0.event, $1) },
            JobHandler.commit(ForEngaged.self) { try await notifier.notify($0.event, $1) },
        ]
    }

    struct ForManagers: Job {
        /// Notifies an organization's managers of a dispatch event.
        static let kind = JobKind(192, "dispatch-manager-alert")
        private static let numbers: [DispatchEvent.Kind: UInt64] = [
            .booked: 1, .unserved: 2, .late: 3, .overrun: 4, .cashContested: 5,
        ]

        private(set) var event: DispatchEvent
        var subject: UInt64 { event.subject }
        var revision: UInt64 { event.sequence }
        var unknownFields = UnknownFields()

        init(from reader: inout RecordReader) throws(RecordError) {
            let kind = try reader.eventKind(1, among: Self.numbers)
            let request: DispatchRequestID = try reader.id(2)
            let order: OrderID? = try reader.id(ifPresent: 3)
            event = DispatchEvent(kind, subject: order?.rawValue ?? request.rawValue, sequence: try reader.number(4))
            event.request = request
            event.order = order
            event.audience = .managers
            event.lastManager = try reader.id(ifPresent: 5)
        }

        func write(to writer: inout RecordWriter) {
            writer.number(1, Self.numbers[event.kind])
            writer.id(2, event.request)
            writer.id(3, event.order)
            writer.number(4, event.sequence)
            writer.id(5, event.lastManager)
        }
    }

    struct ForParty: Job {
        /// Notifies a requester, or the associate of an offer, of a dispatch event.
        static let kind = JobKind(212, "matching-notification")
        private static let numbers: [DispatchEvent.Kind: UInt64] = [.offered: 1, .searchResumed: 2, .unserved: 3]

        private(set) var event: DispatchEvent
        private let user: UserID
        var subject: UInt64 { event.subject }
        var revision: UInt64 { event.sequence }
        var unknownFields = UnknownFields()

        init(from reader: inout RecordReader) throws(RecordError) {
            let kind = try reader.eventKind(1, among: Self.numbers)
            let request: DispatchRequestID = try reader.id(2)
            event = DispatchEvent(kind, subject: request.rawValue, sequence: try reader.number(3))
            user = try reader.id(4)
            event.request = request
            event.associate = kind == .offered ? user : nil
            event.audience = .parties
            event.offer = try reader.id(ifPresent: 5)
        }

        func write(to writer: inout RecordWriter) {
            writer.number(1, Self.numbers[event.kind])
            writer.id(2, event.request)
            writer.number(3, event.sequence)
            writer.id(4, user)
            writer.id(5, event.offer)
        }
    }

    struct ForEngaged: Job {
        /// Notifies a user that an organization has engaged them.
        static let kind = JobKind(213, "engagement-notification")

        private(set) var event: DispatchEvent
        private let user: UserID
        var subject: UInt64 { user.rawValue }
        var revision: UInt64 { event.sequence }
        var unknownFields = UnknownFields()

        init(from reader: inout RecordReader) throws(RecordError) {
            user = try reader.id(1)
            let organization: OrganizationID = try reader.id(2)
            event = DispatchEvent(.engaged, subject: organization.rawValue, sequence: try reader.number(3))
            event.associate = user
        }

        func write(to writer: inout RecordWriter) {
            writer.id(1, user)
            writer.id(2, OrganizationID(event.subject))
            writer.number(3, event.sequence)
        }
    }
}

extension RecordReader {
    fileprivate mutating func eventKind(
        _ field: Int,
        among numbers: [DispatchEvent.Kind: UInt64]
    ) throws(RecordError) -> DispatchEvent.Kind {
        let stored = try number(field)
        guard let kind = numbers.first(where: { $0.value == stored })?.key else {
            throw RecordError("field \(field) is not a known event")
        }
        return kind
    }
}
