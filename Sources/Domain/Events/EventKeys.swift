package import DomainCore

/// The keys of events.
///
/// Like the funds, open-cause markers and donation counts exist in several homes, with one bucket in each. See
/// ``CauseHomes``.
///
/// A donation does not read the event. It only checks that the marker exists, and that one blind check covers an
/// unknown event, a draft, a closed, cancelled or hidden event and a wrong currency. An event whose end has passed
/// keeps its marker until it is closed. The check is shared and a donation's commit does not write the key, so
/// concurrent donations do not conflict.
package enum EventKeys {
    package static func event(_ id: EventID) -> DomainKey { DomainKey(.events, in: Bucket(of: id)).appending(id) }

    package static func openCause(_ id: EventID, _ currency: Currency, in home: Home? = nil) -> DomainKey {
        DomainKey(.openCauses, in: bucket(of: id, in: home)).appending(id).appending(currency.code)
    }

    package static func giftCount(_ id: EventID, in home: Home? = nil) -> DomainKey {
        DomainKey(.giftCounts, in: bucket(of: id, in: home)).appending(id)
    }

    package static func homes(_ id: EventID) -> DomainKey { DomainKey(.causeHomes, in: Bucket(of: id)).appending(id) }

    private static func bucket(of id: EventID, in home: Home?) -> Bucket {
        home.map { Bucket(of: id).moved(to: $0) } ?? Bucket(of: id)
    }

    /// Reads the event id from the key of a marker or donation count, and advances the reader past it.
    package static func event(_ reader: inout KeyReader) throws(RecordError) -> EventID {
        let id = EventID(try reader.number())
        guard bucket(of: id, in: Home(moving: Bucket(of: id), to: reader.bucket)) == reader.bucket else {
            throw RecordError("a key of event \(id) is in the wrong bucket")
        }
        return id
    }

    /// Holds the site's lists. Events are created rarely, so one bucket does not become a hot spot.
    static let listBucket = Bucket(of: "events")

    static let list = DomainKey(.eventList, in: listBucket)

    static let words = DomainKey(.eventWords, in: Bucket(of: "event words"))

    /// Has the same cursors as ``list``.
    static func events(of organization: OrganizationID) -> DomainKey {
        Table.eventsOfOrganizations.rows(ownedBy: organization)
    }

    static func listing(_ id: EventID) -> DomainKey { list.appendingNewestFirst(id) }

    /// The value of an open-cause marker.
    package static let open: [UInt8] = [1]
}

/// An entry in the list of all events.
struct EventListing: Record {
    let id: EventID
    var unknownFields = UnknownFields()

    init(_ id: EventID) { self.id = id }

    init(from reader: inout RecordReader) throws(RecordError) { id = try reader.id(1) }

    func write(to writer: inout RecordWriter) { writer.id(1, id) }
}
