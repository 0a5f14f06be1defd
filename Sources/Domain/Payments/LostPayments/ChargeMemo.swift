package import DomainCore

/// The data that the gateway stores with a charge, so that Gala can rebuild the payment if the store loses it.
///
/// The memo holds ids and amounts, and no name, address or message. Anybody with access to the gateway's dashboard can
/// edit it, so code that decodes ``details`` must validate them.
///
/// After a restore, the gateway is the only record of the latest card payments. The details are encoded together,
/// because a gift can have 100 causes, and Stripe allows only 50 metadata values. Whoever can read the metadata can
/// decode the user id of an anonymous donor.
package struct ChargeMemo: Record, Hashable {
    /// The length of one metadata value. Stripe allows 50 values of 500 characters. A gift to 100 causes needs eight.
    private static let partLength = 500
    private static let maxParts = 20

    let payer: UserID
    let purpose: Payment.Purpose
    package let begun: Instant
    package let keepsCard: Bool
    /// The purpose's own description of the purchase.
    let details: [UInt8]?
    package var occurrence: Occurrence?
    package let promises: [Promise]
    package var unknownFields = UnknownFields()

    /// A promise from a paddle raise that the charge pays, with its amount.
    package struct Promise: Record, Hashable {
        package let id: UInt64
        package let amount: Int64
        package var unknownFields = UnknownFields()

        package init(_ id: some Identifier, amount: Int64) {
            self.id = id.rawValue
            self.amount = amount
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            id = try reader.number(1)
            amount = try reader.signed(2)
        }

        package func write(to writer: inout RecordWriter) {
            writer.number(1, id)
            writer.signed(2, amount)
        }
    }

    /// One of the off-session charges of a saved card. Each occurrence must be charged only once.
    package struct Occurrence: Record, Hashable {
        /// The id of the recurring gift, or of the reservation that a gift was added to.
        package let subject: UInt64
        package let date: Instant
        /// The subject's own description of its dates. Empty if the subject has only one date.
        package let schedule: [UInt64]
        package var unknownFields = UnknownFields()

        package init(of subject: some Identifier, at date: Instant, schedule: [UInt64] = []) {
            self.subject = subject.rawValue
            self.date = date
            self.schedule = schedule
        }

        func isSame(as other: Occurrence?) -> Bool { subject == other?.subject && date == other?.date }

        package init(from reader: inout RecordReader) throws(RecordError) {
            subject = try reader.number(1)
            date = try reader.instant(2)
            schedule = try reader.numbers(3)
        }

        package func write(to writer: inout RecordWriter) {
            writer.number(1, subject)
            writer.instant(2, date)
            writer.numbers(3, schedule)
        }
    }

    package init(_ order: CardOrder, begun: Instant) {
        payer = order.payer
        purpose = order.purpose
        self.begun = begun
        keepsCard = order.keepsCard
        details = order.details
        occurrence = order.occurrence
        promises = order.promises
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        payer = try reader.id(1)
        let kind: Payment.Purpose.Kind = try reader.choice(2)
        purpose = Payment.Purpose(kind, try reader.id(3, as: TransferID.self))
        begun = try reader.instant(4)
        keepsCard = try reader.flag(ifPresent: 5) ?? false
        details = try reader.bytes(ifPresent: 6)
        occurrence = try reader.record(ifPresent: 7)
        promises = try reader.records(8)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, payer)
        writer.choice(2, purpose.kind)
        writer.number(3, purpose.id)
        writer.instant(4, begun)
        writer.flag(5, keepsCard ? true : nil)
        writer.bytes(6, details)
        writer.record(7, occurrence)
        writer.records(8, promises)
    }

    // MARK: Metadata

    /// The memo in base64url, split into as many metadata values as it needs. Empty if the memo would not fit.
    package var metadata: [(name: String, value: String)] {
        let text = Array(Base64.encodeForAddresses(encoded).utf8)
        guard text.count <= Self.maxParts * Self.partLength else { return [] }
        return stride(from: 0, to: text.count, by: Self.partLength).map { start in
            (
                Self.name(start / Self.partLength),
                String(decoding: text[start...].prefix(Self.partLength), as: UTF8.self)
            )
        }
    }

    /// Returns nil if there is no memo, or it is malformed.
    package init?(metadata: [String: String]) {
        var text = ""
        for index in 0..<Self.maxParts {
            guard let part = metadata[Self.name(index)] else { break }
            text += part
        }
        guard let bytes = Base64.decodeForAddresses(text), let memo = try? Self(encoded: bytes) else { return nil }
        self = memo
    }

    private static func name(_ index: Int) -> String { "gala_memo_\(index)" }
}
