package import DomainCore

package struct CommitmentID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// An amount that a person has promised at a paddle raise. It is not a debt, and only its payment is booked.
package struct Commitment: Record, Hashable {
    /// The valid amounts, in minor units. The upper limit keeps the sums of commitments within a counter's range.
    package static let amounts: ClosedRange<Int64> = 1...1_000_000_000_000

    /// The raw values are persisted.
    package enum Status: UInt64, Hashable, Sendable, CaseIterable {
        case open = 1
        /// The commitment was entered by mistake. This cannot be reversed, unlike a write-off.
        case undone = 2
        case writtenOff = 3
        case paid = 4

        package var name: String { self == .writtenOff ? "written-off" : "\(self)" }
    }

    /// A card donation or an offline gift that was made for the commitment.
    package struct GiftReference: Record, Hashable {
        package let id: UInt64
        package let isOffline: Bool
        package var unknownFields = UnknownFields()

        init(_ id: some Identifier, isOffline: Bool) {
            self.id = id.rawValue
            self.isOffline = isOffline
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            id = try reader.number(1)
            isOffline = try reader.flag(2)
        }

        package func write(to writer: inout RecordWriter) {
            writer.number(1, id)
            writer.flag(2, isOffline)
        }
    }

    package let id: CommitmentID
    /// The promised amount, in minor units.
    package let amount: Int64
    /// The number of the paddle that was raised.
    package internal(set) var paddle: Int64
    package internal(set) var enteredAt: Instant
    /// The status that staff have set. Never `paid`.
    var decision = Status.open
    /// The gifts that were applied to the commitment, in the order of arrival. See ``PartyCommitments/shares``.
    package internal(set) var gifts: [GiftReference] = []
    /// The amount that no gift has covered or settled. A refund or a chargeback does not raise it, so the donor is not
    /// asked again. An offline gift that bounces or is removed does.
    var uncovered: Int64
    package var unknownFields = UnknownFields()

    /// A commitment that gifts have covered is `paid`, even if staff undid it or wrote it off during the payment.
    package var status: Status {
        uncovered == 0 ? .paid : decision == .undone && !gifts.isEmpty ? .writtenOff : decision
    }

    /// The amount that is still to be paid, in minor units.
    package var due: Int64 { decision == .open ? uncovered : 0 }

    /// The commitment without its gifts and write-off. Clerks get this copy, because they must not see who has paid.
    var withoutPayment: Commitment {
        var plain = self
        plain.gifts = []
        plain.uncovered = amount
        plain.decision = status == .undone ? .undone : .open
        return plain
    }

    init(_ id: CommitmentID, amount: Int64, by paddle: Int64, at now: Instant) {
        self.id = id
        self.amount = amount
        self.paddle = paddle
        uncovered = amount
        enteredAt = now
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        amount = try reader.signed(2)
        paddle = try reader.signed(3)
        enteredAt = try reader.instant(4)
        decision = try reader.choice(5)
        gifts = try reader.records(6)
        uncovered = try reader.signed(ifPresent: 7) ?? (gifts.isEmpty ? amount : 0)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.signed(2, amount)
        writer.signed(3, paddle)
        writer.instant(4, enteredAt)
        writer.choice(5, decision)
        writer.records(6, gifts)
        writer.signed(7, uncovered == (gifts.isEmpty ? amount : 0) ? nil : uncovered)
    }
}
