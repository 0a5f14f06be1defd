package import DomainCore
package import DomainDonations
package import DomainTickets

/// What tax documents may state about a payment besides its amount. Each way to pay has these facts:
///
/// | payment        | payer                                | terms              | day                  |
/// | -------------- | ------------------------------------ | ------------------ | -------------------- |
/// | online gift    | its `TaxDetails`, or else their name | plain              | that of the charge   |
/// | offline gift   | its donor's record                   | its own            | postmark, or arrival |
/// | tickets        | its `BillingDetails`, or the buyer   | its ticket types'  | that of the last sum |
///
/// The language is not among the facts, because the payer may change it: see `Snapshot.language(of:in:)`.
///
/// An online receipt shows only what the payer typed, because anybody can give under a known donor's name, and would
/// otherwise read that donor's postal address.
///
/// A payment stores only the facts that are unusual. The time of a charge is stored only if it falls in another quarter
/// of an hour than the time of the payment's record, so the time on a receipt can be 15 minutes off.
package struct TaxFacts: Hashable, Sendable {
    package struct Payer: Hashable, Sendable {
        package let name: String?
        /// The postal address, with line breaks.
        package var address: String?
        package var isCompany = false
    }

    package let payer: Payer
    package let terms: TaxTerms
    /// The Gift Aid declaration that was made with the payment. An earlier declaration may also cover the payment.
    package var declaration: GiftAidChoice.Scope?
    /// In the organization's time zone.
    package let paidOn: CalendarDate
}

/// How much of a payment is a gift, and from when.
package struct TaxTerms: Record, Hashable {
    package static let plain = TaxTerms()
    package static let benefitCharacters = 200
    package static let unnamedBenefit = "Goods or services"

    /// The goods or services that the payer received in return, and their value in minor units.
    package var benefit: String?
    package var valueReceived: Int64
    /// False if no part may be certified, as for a grant from a donor-advised fund.
    package var isDeductible: Bool
    /// See `Postmark`.
    package var postmarkedOn: CalendarDate?
    package var unknownFields = UnknownFields()

    /// Whether all of the payment is a gift.
    package var isPlain: Bool { benefit == nil && valueReceived == 0 && isDeductible }

    package init(benefit: String? = nil, valueReceived: Int64 = 0, isDeductible: Bool = true) {
        self.benefit = benefit
        self.valueReceived = valueReceived
        self.isDeductible = isDeductible
    }

    /// The value received may exceed the amount, because an auction lot can sell for less than it is worth.
    func validate(_ errors: inout ValidationErrorCollector) {
        if let benefit { errors.check("/benefit", benefit, characters: 1...Self.benefitCharacters) }
        if !(0...OfflineGift.maxAmount).contains(valueReceived) {
            errors.add("/valueReceived", "out-of-range", "must be from 0 to \(OfflineGift.maxAmount) minor units")
        } else if valueReceived > 0, benefit == nil {
            errors.add("/benefit", "required", "must say what the donor received if `valueReceived` is given")
        } else if valueReceived == 0, benefit != nil {
            errors.add("/valueReceived", "required", "must be above 0 if `benefit` is given")
        }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        benefit = try reader.text(ifPresent: 1)
        valueReceived = try reader.signed(2)
        isDeductible = try reader.flag(3)
        postmarkedOn = try reader.text(ifPresent: 4).flatMap { CalendarDate($0) }
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, benefit)
        writer.signed(2, valueReceived)
        writer.flag(3, isDeductible)
        writer.text(4, postmarkedOn?.description)
    }
}

extension ReceivedGift {
    package var terms: TaxTerms { offline?.terms ?? .plain }

    /// Nil for a recurring gift, whose payments repeat the choice even after the donor has cancelled it.
    package var declaration: GiftAidChoice.Scope? {
        stated?.giftAid.flatMap { $0.event == event && recurringGift == nil ? $0.scope : nil }
    }

    /// Whether the gift can count as a person's own money, given for nothing in return, as Gift Aid requires. The
    /// caller must also check that the donor's record is not a company's.
    package var isOutrightGift: Bool { terms.isPlain && stated?.company == nil }

    private var stated: TaxDetails? { online?.options.taxDetails }

    /// Returns the facts as the organization knows them. Details that the payer has typed override the donor record.
    package func taxFacts(donor: Donor?) -> TaxFacts {
        let details = donor?.details
        return taxFacts(of: .init(name: donor?.name, address: details?.address, isCompany: details?.isCompany ?? false))
    }

    /// Returns the facts without anything from the organization's records, for a document that the payer can fetch.
    package func taxFacts(payerName name: String?) -> TaxFacts { taxFacts(of: .init(name: name)) }

    private func taxFacts(of known: TaxFacts.Payer) -> TaxFacts {
        let payer = stated.map { TaxFacts.Payer(name: $0.name, address: $0.address, isCompany: $0.company != nil) }
        let day = Postmark.taxDay(terms.postmarkedOn, receivedOn: date)
        return TaxFacts(payer: payer ?? known, terms: terms, declaration: declaration, paidOn: day)
    }
}

extension Sale {
    /// - Parameters:
    ///   - buyer: Nil if they are erased.
    ///   - typeNames: One for each of `valuedPlaces`.
    package func taxFacts(buyer: String?, typeNames: [String], paidOn: CalendarDate) -> TaxFacts {
        let places = valuedPlaces
        let company = reservation.company
        let billing = reservation.billing
        return TaxFacts(
            payer: .init(name: buyer.map { company ?? $0 }, address: billing?.address, isCompany: company != nil),
            terms: TaxTerms(
                benefit: zip(places, typeNames).map { "\($0.count) × \($1)" }.joined(separator: ", "),
                valueReceived: places.reduce(0) { $0 + $1.count * $1.value },
                isDeductible: reservation.hasStatedValue
            ),
            paidOn: paidOn
        )
    }
}
