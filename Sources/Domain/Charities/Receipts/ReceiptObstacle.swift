internal import DomainCore

/// Why a receipt does not certify its gift.
package enum ReceiptObstacle: Hashable, Sendable, CaseIterable {
    /// The organization has chosen no country. Statements have none either.
    case noProfile
    /// The payment is a sale, staff have ruled a tax receipt out, or the payer received too much in return.
    case notDeductible
    case certifiedElsewhere
    /// The profile is for private persons.
    case company
    /// The organization's profile or receipt settings are incomplete, or its exemption notice is too old.
    case issuerDetails
    case signature
    case name
    case address
}

extension Receipt {
    /// The first of the cases that applies to what the document states. Those that staff can remove come last.
    package var obstacle: ReceiptObstacle? {
        guard kind != .statement, let settings, let profile = settings.country else { return .noProfile }
        let isGift = kind == .tickets ? profile.form?.benefitNote != nil : lines.allSatisfy(profile.acceptsBenefit)
        if !isGift || lines[0].isPlainSale { return .notDeductible }
        if mayBeCertifiedElsewhere { return .certifiedElsewhere }
        if recipient.isCompany, !profile.coversCompanies { return .company }
        if !profile.missingFields(of: issuer, settings).isEmpty { return .issuerDetails }
        if settings.lacksSignature { return .signature }
        if recipient.name == nil { return .name }
        return recipient.address == nil && profile.needsDonorAddress ? .address : nil
    }

    /// Sets ``isCertifiable`` on a draft.
    mutating func applyProfile() { isCertifiable = obstacle == nil }

    /// The wording under which a small gift needs no tax receipt, because this document and a bank statement suffice.
    ///
    /// It is derived whenever the document is printed, so the rule must stay as it is for stored receipts. Those that
    /// are older than the rule have no date of an exemption notice.
    package var smallGiftForm: CountryProfile.Form? {
        guard let small = settings?.country?.smallGifts, settings?.exemptionDate != nil,
            obstacle == nil || obstacle == .address || obstacle == .name,
            lines.contains(where: { $0.net > 0 }), !["cash", "wallet"].contains(lines[0].method),
            lines[0].money.currency.code == small.currency, lines.reduce(0, { $0 + $1.money.amount }) <= small.limit
        else { return nil }
        return small.form
    }

    /// The wording of a document that its donor may hand to a tax office.
    package var printedForm: CountryProfile.Form? { taxForm ?? smallGiftForm }
}
