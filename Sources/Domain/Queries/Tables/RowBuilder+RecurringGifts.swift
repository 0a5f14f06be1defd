import DomainCore
import DomainDonors
import DomainEvents
import DomainRecurringGifts
import KVStore

extension RowBuilder {
    func recurringGifts(_ entries: [EntryPage.Entry], of event: EventSummary) async throws -> [[QueryValue]] {
        let gifts = try await snapshot.recurringGifts(indexedBy: entries)
        let shares = try await snapshot.shares(of: gifts) { $0.id == event.id }
        return try await snapshot.listed(shares, of: event.organization).flatMap { listed in
            listed.gift.shares.map { share in row { Self.value(of: $0, in: share, of: listed) } }
        }
    }

    private static func value(
        of field: QueryField,
        in share: ReceivedRecurringGift.Share,
        of listed: ListedRecurringGift
    ) -> QueryValue {
        switch field {
        case .id: QueryValue(id: listed.transaction)
        case .at: .time(listed.gift.record.made)
        case .eventId: QueryValue(id: share.event)
        case .event: .text(share.cause)
        case .currency: .text(share.money.currency.code)
        case .amount: .money(share.money)
        case .interval: .text(listed.gift.record.interval.name)
        case .yearly: .money(share.yearly)
        case .status: .text(share.state.status.name)
        case .reason: QueryValue(text: share.state.reason?.name)
        case .nextAt: share.next.map(QueryValue.time) ?? .null
        case .lastPaidAt: .time(listed.lastPaidAt)
        case .donor: QueryValue(text: listed.donor?.name)
        case .donorId: QueryValue(text: listed.donor.map { String($0.id) })
        default: .null
        }
    }
}
