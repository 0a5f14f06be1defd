package import DomainCore

/// A UK Gift Aid declaration that a donor makes with a gift. The charity gets its own copy once the gift is paid.
package struct GiftAidChoice: Record, Hashable {
    package static let currency: Currency = {
        guard let pound = Currency("GBP") else { preconditionFailure("GBP is a currency") }
        return pound
    }()

    package enum Scope: UInt64, Hashable, Sendable, CaseIterable {
        /// The declaration covers this gift and, if it is recurring, its repeats.
        case gift = 1
        /// The declaration also covers the gifts of the past four years, and future gifts.
        case all = 2

        package var name: String { "\(self)" }
    }

    /// A declaration names one charity: this event's organization.
    package let event: EventID
    package let scope: Scope
    package var unknownFields = UnknownFields()

    package init(event: EventID, scope: Scope) {
        self.event = event
        self.scope = scope
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        scope = try reader.choice(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.choice(2, scope)
    }
}

extension Gift {
    /// Checks that a Gift Aid declaration is for a gift in GBP and names one of its events. This is not part of
    /// ``validate()``, because a recurring gift keeps its declaration when that event's share ends.
    package func validateDeclaration() throws(DomainError) {
        guard let choice = options.taxDetails?.giftAid else { return }
        var errors = ValidationErrorCollector()
        if currency != GiftAidChoice.currency { errors.add("/giftAid", "currency-mismatch", "needs a donation in GBP") }
        if !allocations.contains(where: { $0.event == choice.event }) {
            errors.add("/giftAid", "unknown-event", "must name an event of the donation")
        }
        try errors.finish()
    }
}
