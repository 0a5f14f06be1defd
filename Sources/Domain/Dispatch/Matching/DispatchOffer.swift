package import DomainCore

package struct DispatchOfferID: Identifier {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A request, as it is offered to one associate. It reveals neither the requester nor the place.
package struct DispatchOffer: Record, Hashable {
    package let id: DispatchOfferID
    package let associate: UserID
    package let request: DispatchRequestID
    package internal(set) var status = Status.open
    package let createdAt: Instant
    package let expiresAt: Instant
    package let service: DispatchServiceID
    package let serviceName: String
    package let zone: String
    package let distanceMeters: Int
    package let startsAt: Instant?
    package let minutes: Int?
    package let estimate: OrderBill
    /// The order that its acceptance created.
    package internal(set) var order: OrderID?
    package var unknownFields = UnknownFields()

    package enum Status: UInt64, Hashable, Sendable, CaseIterable {
        case open = 1
        case accepted = 2
        case declined = 3
        case expired = 4
        /// The request was cancelled or assigned, the associate was dismissed, or they took a conflicting assignment.
        case withdrawn = 5

        package var name: String { "\(self)" }
    }

    init(_ id: DispatchOfferID, of request: DispatchRequest, to associate: UserID, meters: Int, at now: Instant) {
        self.id = id
        self.associate = associate
        self.request = request.id
        createdAt = now
        expiresAt = now.advanced(by: .seconds(request.terms.rules.offerSeconds))
        service = request.terms.service
        serviceName = request.terms.serviceName
        zone = request.terms.zone
        distanceMeters = meters
        startsAt = request.details.startsAt
        minutes = request.details.minutes
        estimate = request.estimate
    }

    /// The status at a time. An offer has expired even if its timer is late.
    package func status(at now: Instant) -> Status { status == .open && now >= expiresAt ? .expired : status }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        associate = try reader.id(2)
        request = try reader.id(3)
        status = try reader.choice(4)
        createdAt = try reader.instant(5)
        expiresAt = try reader.instant(6)
        service = try reader.id(7)
        serviceName = try reader.text(8)
        zone = try reader.text(9)
        distanceMeters = Int(try reader.signed(10))
        startsAt = try reader.instant(ifPresent: 11)
        minutes = try reader.signed(ifPresent: 12).map { Int($0) }
        estimate = try reader.record(13)
        order = try reader.id(ifPresent: 14)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, associate)
        writer.id(3, request)
        writer.choice(4, status)
        writer.instant(5, createdAt)
        writer.instant(6, expiresAt)
        writer.id(7, service)
        writer.text(8, serviceName)
        writer.text(9, zone)
        writer.signed(10, Int64(distanceMeters))
        writer.instant(11, startsAt)
        writer.signed(12, minutes.map { Int64($0) })
        writer.record(13, estimate)
        writer.id(14, order)
    }
}
