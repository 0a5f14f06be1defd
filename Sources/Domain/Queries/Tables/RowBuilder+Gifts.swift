import DomainCalendar
import DomainCore
import DomainDonors
import DomainLedger
import KVStore

extension RowBuilder {
    func giftNeeds(of table: QueryTable) -> GiftScan.Needs {
        var wanted = GiftScan.Needs()
        if needs(.donor) || needs(.donorId) { wanted.details.insert(.donor) }
        // The entries of the books have their own amounts and days.
        if table == .books || table == .sales { return wanted }
        if needs(.fee) || needs(.gatewayId) { wanted.details.insert(.payment) }
        if needs(.receipt) { wanted.details.insert(.receipt) }
        wanted.returned = needs(.returned) || needs(.net)
        wanted.dates = needs(.date) || needs(.at) && table != .gifts
        wanted.records = needs(.coveredFee)
        return wanted
    }

    /// - Parameter entries: Entries of the event's donation account, of any kind.
    func gifts(
        _ entries: [EntryPage.Entry],
        of event: EventSummary,
        in table: QueryTable,
        _ scan: GiftScan
    ) async throws -> [[QueryValue]] {
        let postings = try entries.map { try Posting($0) }.filter { $0.entry.kind == .donation }
        let gifts = try await scan.gifts(of: postings, to: event.id)
        return rows(for: gifts.indices, of: event) { index, field in
            field == .at && table == .gifts
                ? .time(postings[index].at.instant) : Self.value(of: field, in: gifts[index])
        }
    }

    /// Returns a row for each offline gift that is not void. `all_donations` also has each gift that has bounced, and its
    /// bounce. These have only a date. Their time is the start of that day in the query's zone, so that they are in the
    /// same month in every zone.
    func offlineGifts(
        _ entries: [EntryPage.Entry],
        in table: QueryTable,
        _ zone: NamedTimeZone,
        _ scan: GiftScan
    ) async throws -> [[QueryValue]] {
        let offline = try entries.records(of: OfflineGift.self).filter { !$0.isVoid || table == .allDonations }
        return zip(offline, try await scan.gifts(of: offline)).flatMap { stored, gift in
            stored.payment.income(recordedAt: stored.recordedAt, voidedAt: stored.voidedAt, recordingTimes).map {
                income in
                row { field in
                    switch field {
                    case .at: .time(zone.startOfDay(income.date))
                    case .recordedAt: income.recordedAt
                    case .amount: .money(income.paid)
                    case .returned: .money(income.paidBack)
                    default: Self.value(of: field, in: gift)
                    }
                }
            }
        }
    }

    private static func value(of field: QueryField, in gift: ReceivedGift) -> QueryValue {
        func money(_ amount: Int64) -> QueryValue { .money(Money(amount, gift.money.currency)) }
        return switch field {
        case .id: .text(String(gift.id))
        case .at: .time(gift.createdAt)
        case .eventId: QueryValue(id: gift.event)
        case .event: .text(gift.cause)
        case .currency: .text(gift.money.currency.code)
        case .amount: .money(gift.money)
        case .returned: money(gift.refunded + gift.chargedBack)
        case .donor: QueryValue(text: gift.donor?.name)
        case .donorId: QueryValue(text: gift.donor.map { String($0.id) })
        case .message: QueryValue(text: gift.message)
        case .source: .text(gift.method)
        case .date: .text(gift.date.description)
        case .net: .money(gift.net)
        case .coveredFee: money(gift.coveredFee)
        case .fee: gift.fee.map(money) ?? .null
        case .receipt: QueryValue(text: gift.receiptNumber)
        case .gatewayId: QueryValue(text: gift.gatewayID)
        case .reference: QueryValue(text: gift.reference)
        default: .null
        }
    }
}
