package import DomainCore

/// The donor's choices for one gift, or for each gift of a series.
package struct GiftOptions: Record, Hashable {
    /// The maximum length of a name or tribute, in characters.
    package static let nameLimit = 200

    /// The person in whose honour the gift is made. The organizers see it.
    package var tribute: String?
    /// Whether the cause's public pages may show the donor's name.
    package var showsName = false
    /// Whether the organizers may write to the donor.
    package var allowsContact = false
    /// The part of the amount that the donor added for the card fee, in minor units.
    package var coveredFee: Int64 = 0
    /// Whether the donor states that this gift pays a matching pledge. It then counts as paid and is not matched.
    package var fulfillsPledge = false
    /// The pledge that the gift pays. It may be nil if the cause has only one pledge that can be paid.
    package var pledge: PledgeID?
    /// The id of the promiser whose commitments the gift pays.
    package var party: UInt64?
    /// The storage of ``taxDetails``, with at most one element. An inline value would enlarge every copy of a donation.
    private var boxedTaxDetails: [TaxDetails] = []
    package var unknownFields = UnknownFields()

    package init() {}

    /// Set if the donor wants a tax receipt that needs an address.
    package var taxDetails: TaxDetails? {
        get { boxedTaxDetails.first }
        set { boxedTaxDetails = newValue.map { [$0] } ?? [] }
    }

    package var isEmpty: Bool {
        tribute == nil && !showsName && !allowsContact && coveredFee == 0 && !fulfillsPledge && boxedTaxDetails.isEmpty
            && party == nil
    }

    /// The options that remain after the donor's erasure.
    package var erased: GiftOptions {
        var options = self
        options.tribute = nil
        options.showsName = false
        options.allowsContact = false
        options.taxDetails = nil
        return options
    }

    package var exported: ExportValue {
        [
            "inHonorOf": .init(tribute), "showName": .init(showsName),
            "allowContact": .init(allowsContact), "coveredFee": .integer(coveredFee),
            "fulfillsPledge": .init(fulfillsPledge),
            "taxReceipt": taxDetails?.exported ?? .null,
        ]
    }

    func validate(isAnonymous: Bool, _ faults: inout ValidationErrorCollector) {
        if let tribute { faults.check("/inHonorOf", tribute, characters: 1...Self.nameLimit) }
        taxDetails?.validate(isAnonymous: isAnonymous, &faults)
        guard isAnonymous else { return }
        if showsName { faults.add("/showName", "either-or", "must be false for an anonymous donation") }
        if allowsContact { faults.add("/allowContact", "either-or", "must be false for an anonymous donation") }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        tribute = try reader.text(ifPresent: 2)
        showsName = try reader.flag(ifPresent: 3) ?? false
        allowsContact = try reader.flag(ifPresent: 4) ?? false
        coveredFee = try reader.signed(ifPresent: 5) ?? 0
        fulfillsPledge = try reader.flag(ifPresent: 6) ?? false
        taxDetails = try reader.record(ifPresent: 7)
        party = try reader.number(ifPresent: 8)
        pledge = try reader.id(ifPresent: 9)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(2, tribute)
        writer.flag(3, showsName ? true : nil)
        writer.flag(4, allowsContact ? true : nil)
        writer.signed(5, coveredFee == 0 ? nil : coveredFee)
        writer.flag(6, fulfillsPledge ? true : nil)
        writer.record(7, taxDetails)
        writer.number(8, party)
        writer.id(9, pledge)
    }
}
