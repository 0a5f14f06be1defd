package import DomainCore
import DomainDonations
import DomainPayments

/// A donor's latest attempt to replace the card of a recurring gift, on the gateway's hosted page.
package struct CardChange: Record, Hashable {
    /// The raw values are persisted.
    package enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// The page is open.
        case processing = 1
        /// The gift is paid with the new card from now on.
        case succeeded = 2
        /// The page was closed without a card, or Gala has closed it after too many declines. The gift is unchanged.
        case expired = 3

        /// The name used in the API.
        package var name: String { "\(self)" }
    }

    /// The gateway's session id.
    let session: String
    package private(set) var status = Status.processing
    /// The gateway's page, while it is open.
    package private(set) var url: String?
    /// How the page's declines are counted, while it is open.
    private(set) var screening: Screening?
    package var unknownFields = UnknownFields()

    init(session: String, url: String, screening: Screening?) {
        self.screening = screening
        self.session = session
        self.url = url
    }

    mutating func end(as status: Status) {
        self.status = status
        url = nil
        screening = nil
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        session = try reader.text(1)
        status = try reader.choice(2)
        url = try reader.text(ifPresent: 3)
        screening = try reader.record(ifPresent: 4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, session)
        writer.choice(2, status)
        writer.text(3, url)
        writer.record(4, screening)
    }
}

/// Polls a card change's session until it has ended. If the change is no longer wanted, it closes the page, or deletes
/// the card that was entered there.
struct CardChangeJob: Job {
    static let kind = JobKind(60, "card-change")
    let gift: RecurringGiftID
    let donor: UserID
    let session: String
    /// A unique number, because a gift can have several open sessions.
    let revision: UInt64
    var subject: UInt64 { gift.rawValue }
    var unknownFields = UnknownFields()

    init(_ gift: RecurringGift, session: String, number: UInt64) {
        self.gift = gift.id
        donor = gift.gift.donor
        self.session = session
        revision = number
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.id(1)
        donor = try reader.id(2)
        session = try reader.text(3)
        revision = try reader.number(4)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, gift)
        writer.id(2, donor)
        writer.text(3, session)
        writer.number(4, revision)
    }
}

extension RecurringGiftKeys {
    static func cardChange(_ session: String) -> DomainKey {
        DomainKey(.cardChanges, in: Bucket(of: session)).appending(session)
    }
}

extension RequestSubject.Kind {
    static let cardChange = RequestSubject.Kind(60, isPreexisting: true)
}
