import DomainCore

/// Why a receipt does not certify its gift.
package enum ReceiptObstacle: Hashable, Sendable, CaseIterable {
    /// The document has no country profile: the organization had chosen none, the gift is from before ``SeriesStart``,
    /// or the document is a statement.
    case noProfile
    /// The payment is a plain sale, the country certifies no tickets, staff have ruled a tax receipt out, or the payer
    /// received too much in return.
    case notDeductible
    /// The gift is imported, and staff have not stated that its earlier platform issued no tax receipt.
    case certifiedElsewhere
    /// The recipient is a company, and the country's tax receipts are only for private persons.
    case company
    /// The organization's profile or receipt settings are incomplete, or its exemption notice is too old.
    case issuerDetails
    /// The country requires a signature, and the organization has uploaded none.
    case signature
    /// The recipient's name is missing.
    case name
    /// The country requires the recipient's postal address, which is missing.
    case address
}

extension Receipt {
    /// The first obstacle that applies to the document as it is stated. Missing details are checked last.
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

    /// The wording for a small gift that needs no tax receipt, because this document and a bank statement suffice.
    ///
    /// The form is derived whenever the document is printed, so the rule must not change for stored receipts. Receipts
    /// that are older than the rule never match it, because they lack the date of an exemption notice.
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
