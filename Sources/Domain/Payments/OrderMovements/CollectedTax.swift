package import DomainCore
package import KVStore

/// The tax on one seller's orders in one month and currency, less the tax that refunds and chargebacks have returned in
/// that month. A seller is an organization whose associates perform the ordered services. Tickets are not included.
package struct CollectedTax: Hashable, Sendable {
    package let seller: OrganizationID
    /// The first day of the month, in the seller's time zone.
    package let month: CalendarDate
    package let money: Money

    static let table = TableDeclaration(
        .collectedTax,
        "collected-tax",
        key: "year │ seller │ month │ currency",
        value: .counter,
        personalData: .none
    )

    init?(_ movement: OrderMovement) {
        guard let seller = movement.seller, let month = movement.taxMonth else { return nil }
        self.seller = seller
        self.month = month
        money = movement.money
    }

    init(_ row: ScannedEntry) throws {
        var reader = row.key
        let year = Int(clamping: try reader.number())
        seller = OrganizationID(try reader.number())
        guard let month = CalendarDate(year: year, month: Int(try reader.byte()), day: 1) else {
            throw RecordError("a key of collected tax has an invalid month")
        }
        self.month = month
        money = try Money(row.counter(), reader.currency())
    }

    var key: DomainKey {
        Self.keys(in: month.year).appending(seller).appending(byte: UInt8(month.month)).appending(money.currency.code)
    }

    fileprivate static func keys(in year: Int) -> DomainKey {
        DomainKey(.collectedTax, in: OrderMovement.bucket).appending(UInt64(clamping: year))
    }
}

extension Snapshot {
    /// Returns a page of a year's tax, by seller, month and currency. It checks no permission.
    ///
    /// - Parameter seller: Nil for all sellers.
    package func collectedTax(
        in year: Int,
        seller: OrganizationID?,
        _ page: PageRequest
    ) async throws -> Page<CollectedTax> {
        let all = CollectedTax.keys(in: year)
        return try await entries(under: [seller.map { all.appending($0) } ?? all], page).map {
            try CollectedTax(ScannedEntry($0))
        }
    }
}
