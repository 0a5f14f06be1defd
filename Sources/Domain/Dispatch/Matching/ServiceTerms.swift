package import DomainCore

/// The prices and time limits of a service. Amounts are in minor units.
package struct ServiceTerms: Record, Hashable {
    package var currency: Currency
    package var baseFee: Int64 = 0
    package var minuteFee: Int64 = 0
    /// The whole price, before tax, of a late cancellation or a no-show. An order caps it at its estimate.
    package var cancelFee: Int64 = 0
    /// The tax is added to the discounted price. Tips are not taxed.
    package var taxBasisPoints = 0
    /// At least this many minutes are billed.
    package var minimumMinutes = 0
    /// At most this many minutes are billed.
    package var maximumMinutes = 480
    /// The search makes no offer to associates who are farther from the place. A manager can still assign them.
    package var searchMeters = 10_000
    /// How long a search for an associate lasts. A booking's search lasts at least until the booked start.
    package var searchSeconds = 600
    /// How long an associate has to answer an offer.
    package var offerSeconds = 45
    /// How long after ``Order/acceptedAt`` the requester can cancel without a fee, unless the associate has arrived.
    /// Cancelling is also free if the associate is late.
    package var freeCancelSeconds = 120
    /// How long an associate must wait at the place before reporting a no-show. The wait counts from the booked start
    /// if they arrive earlier.
    package var noShowSeconds = 300
    /// How long the requester has to pay. Then the unpaid order releases its associate and blocks the requester's new
    /// requests.
    package var paymentSeconds = 300
    package var unknownFields = UnknownFields()

    package init(currency: Currency) { self.currency = currency }

    package init(from reader: inout RecordReader) throws(RecordError) {
        guard let currency = Currency(try reader.text(1)) else { throw RecordError("field 1 is not a currency") }
        self.currency = currency
        baseFee = try reader.signed(2)
        minuteFee = try reader.signed(3)
        cancelFee = try reader.signed(4)
        taxBasisPoints = Int(try reader.signed(5))
        minimumMinutes = Int(try reader.signed(6))
        maximumMinutes = Int(try reader.signed(7))
        searchMeters = Int(try reader.signed(8))
        searchSeconds = Int(try reader.signed(9))
        offerSeconds = Int(try reader.signed(10))
        freeCancelSeconds = Int(try reader.signed(11))
        noShowSeconds = Int(try reader.signed(12))
        paymentSeconds = Int(try reader.signed(13))
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, currency.code)
        writer.signed(2, baseFee)
        writer.signed(3, minuteFee)
        writer.signed(4, cancelFee)
        writer.signed(5, Int64(taxBasisPoints))
        writer.signed(6, Int64(minimumMinutes))
        writer.signed(7, Int64(maximumMinutes))
        writer.signed(8, Int64(searchMeters))
        writer.signed(9, Int64(searchSeconds))
        writer.signed(10, Int64(offerSeconds))
        writer.signed(11, Int64(freeCancelSeconds))
        writer.signed(12, Int64(noShowSeconds))
        writer.signed(13, Int64(paymentSeconds))
    }
}

/// The service, its zone and the commission as they were when a request was made. Later changes affect neither the
/// request nor its orders.
package struct RequestTerms: Record, Hashable {
    package let service: DispatchServiceID
    package let serviceName: String
    package let organization: OrganizationID
    package let zone: String
    package let surcharge: Int64
    package let commissionBasisPoints: Int
    package private(set) var rules: ServiceTerms
    package var unknownFields = UnknownFields()

    package init(_ service: DispatchService, in zone: ServiceZone, commissionBasisPoints: Int) {
        self.service = service.id
        serviceName = service.details.name
        organization = service.organization
        self.zone = zone.name
        surcharge = zone.surcharge
        self.commissionBasisPoints = commissionBasisPoints
        rules = service.details.terms
    }

    package var currency: Currency { rules.currency }

    /// Returns the terms with a cancellation fee of at most the estimate, which is the amount that both parties saw.
    package func limitingFee(to estimate: OrderBill) -> RequestTerms {
        var limited = self
        limited.rules.cancelFee = min(rules.cancelFee, estimate.gross)
        return limited
    }

    var withoutCancelFee: RequestTerms {
        var free = self
        free.rules.cancelFee = 0
        return free
    }

    package var prices: BillPrices {
        BillPrices(
            currency: rules.currency,
            baseFee: rules.baseFee,
            minuteFee: rules.minuteFee,
            cancelFee: rules.cancelFee,
            surcharge: surcharge,
            taxBasisPoints: rules.taxBasisPoints,
            commissionBasisPoints: commissionBasisPoints,
            minimumMinutes: rules.minimumMinutes,
            maximumMinutes: rules.maximumMinutes
        )
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        service = try reader.id(1)
        serviceName = try reader.text(2)
        organization = try reader.id(3)
        zone = try reader.text(4)
        surcharge = try reader.signed(5)
        commissionBasisPoints = Int(try reader.signed(6))
        rules = try reader.record(7)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, service)
        writer.text(2, serviceName)
        writer.id(3, organization)
        writer.text(4, zone)
        writer.signed(5, surcharge)
        writer.signed(6, Int64(commissionBasisPoints))
        writer.record(7, rules)
    }
}
