import DomainAccounts
import DomainCalendar
import DomainCore
import DomainDonors
import DomainLedger
import DomainPayments
import DomainTickets
import KVStore

extension RowBuilder {
    mutating func tickets(
        _ entries: [EntryPage.Entry],
        of event: EventSummary,
        in table: QueryTable,
        _ zone: NamedTimeZone
    ) async throws -> [[QueryValue]] {
        let tickets = try entries.records(of: Ticket.self)
        let hasReturns = (needs(.returned) || needs(.paidBack)) && (event.hasRefunds || event.hasChargebacks)
        var reservations: [Reservation] = []
        let listsPayments = table != .tickets
        let needsPayments = listsPayments || [.at, .paid, .paidBack].contains(where: needs)
        // A card may have paid a part of an order, whose tickets have no price of their own.
        let needsCardParts = needs(.amount) && tickets.contains { $0.price.amount == 0 }
        if needsPayments || hasReturns || needsCardParts
            || [.holder, .paidOffline, .price, .due].contains(where: needs)
        {
            reservations = try await snapshot.reservations(of: tickets)
        }
        var times = needs(.at) ? try await saleTimes(of: reservations) : [:]
        // The books have a card payment on the day of its charge, whose report may have run before it was settled.
        var settled: [ReservationID: Instant] = [:]
        for sale in reservations where table == .sales {
            guard let charged = sale.onlinePayments.first?.charged else { continue }
            settled[sale.id] = times.updateValue(charged, forKey: sale.id)
        }
        let returned = hasReturns ? try await returnedAmounts(of: reservations, to: event) : [:]
        let types = needs(.type) ? try await typeNames(tickets.map(\.type).withoutDuplicates(), of: event.id) : [:]
        let sales = Dictionary(uniqueKeysWithValues: reservations.map { ($0.id, $0) })
        let ordered = needsPayments ? reservations.filter(\.isPricedOffline) : []
        let offline = try await snapshot.sales(ordered, of: event.id, by: event.organization)
        let orders = Dictionary(uniqueKeysWithValues: offline.map { ($0.reservation.id, $0) })
        for sale in offline {
            // Like an offline gift, a payment that was entered late counts from the start of its day.
            guard let day = sale.offlinePayments.filter({ !$0.isVoid }).map(\.date).min() else { continue }
            if day != zone.date(at: sale.reservation.made) { times[sale.reservation.id] = zone.startOfDay(day) }
        }
        let named = tickets.map { ticket in sales[ticket.reservation].map { ticket.namedHolder(soldBy: $0) } }
        let holders = needs(.holder) ? try await names(of: named) : []
        let settledParts = table == .sales && needs(.recordedAt) ? try await cardPartTimes(of: ordered) : [:]
        var rebooked: Set<UInt64> = []
        if let payments = try await rebookedPayments(of: event.organization, in: table) {
            rebooked = try await payments.offline(among: offline.flatMap(\.offlinePayments).map(\.id.rawValue))
            rebooked.formUnion(try await payments.online(among: reservations.flatMap(\.onlinePayments)))
        }
        let incomes =
            listsPayments
            ? orders.mapValues { $0.income(in: zone, settled: settledParts, rebooked: rebooked, recordingTimes) } : [:]
        let items = tickets.indices.flatMap { index -> [(index: Int, income: OfflineIncome?, isFirst: Bool)] in
            let own = incomes[tickets[index].reservation] ?? []
            return own.isEmpty ? [(index, nil, true)] : own.indices.map { (index, own[$0], $0 == 0) }
        }
        return rows(for: items, of: event) { item, field in
            let ticket = tickets[item.index]
            let income = item.income
            // All guest users have the same name. A guest's own is stored with the purchase or with the ticket.
            let sale = sales[ticket.reservation].flatMap { ticket.isWithBuyer(of: $0) ? $0 : nil }
            let hasNoAccount = ticket.holder.isGuest || ticket.isKeptByOrganization || sale?.isKeptByStaff == true
            let guest: String? =
                hasNoAccount ? (ticket.guestNumber == 0 ? sale?.statedName : nil) ?? ticket.attendee?.name : nil
            let order = sales[ticket.reservation]
            let zero = Money.zero(ticket.price.currency)
            func share(_ money: Money?) -> Money? { money.flatMap { order?.share(of: $0, for: ticket.id) } }
            let returnedOnline = Money(returned[ticket.id] ?? 0, zero.currency)
            return switch field {
            case .id: QueryValue(id: ticket.id)
            case .at:
                (income.map { zone.startOfDay($0.date) } ?? times[ticket.reservation]).map(QueryValue.time) ?? .null
            case .recordedAt: income?.recordedAt ?? settled[ticket.reservation].map(QueryValue.time) ?? .null
            case .currency: .text(ticket.price.currency.code)
            case .amount: .money(share(order?.isPricedOffline == true ? order?.total : nil) ?? ticket.price)
            case .returned: .money(returnedOnline)
            case .type: QueryValue(text: types[ticket.type])
            case .status: .text(ticket.status.name)
            case .holder: guest.map(QueryValue.text) ?? holders[item.index]
            case .usedAt: ticket.use.map { .time($0.at) } ?? .null
            case .gate: QueryValue(text: ticket.use?.gate)
            case .tableNumber: ticket.tableNumber.map(QueryValue.integer) ?? .null
            case .paidOffline: .money(share(order?.paidOffline) ?? zero)
            case .price where !item.isFirst, .due where !item.isFirst: .money(zero)
            case .price: .money(share(order?.isPricedOffline == true ? order?.price : nil) ?? ticket.price)
            case .paid where order?.sale.map { rebooked.contains($0.rawValue) } == true: .money(zero)
            case .paid: .money(share(income?.paid ?? orders[ticket.reservation]?.paid) ?? ticket.price)
            case .kind: .text((income?.kind ?? .tickets).rawValue)
            case .paidBack where table == .sales: .money(zero)
            case .paidBack: .money(share(income?.paidBack ?? orders[ticket.reservation]?.returned) ?? returnedOnline)
            case .due: .money(share(order?.due) ?? zero)
            default: .null
            }
        }
    }

    /// Returns the time of each sale's transfer, so that `tickets` and `movements` agree for any period. A sale without
    /// a transfer has the reservation's time.
    private func saleTimes(of reservations: [Reservation]) async throws(TransactionError) -> [ReservationID: Instant] {
        var times = Dictionary(uniqueKeysWithValues: reservations.map { ($0.id, $0.made) })
        let sales = reservations.compactMap { reservation in reservation.sale.map { (reservation.id, $0) } }
        let transfers = try await snapshot.transfers(sales.map(\.1))
        for (sale, transfer) in zip(sales, transfers) { times[sale.0] = transfer.version.instant }
        return times
    }

    /// Returns the time of the transfer of each card payment for a part of an order.
    private func cardPartTimes(of orders: [Reservation]) async throws(TransactionError) -> [TransferID: Instant] {
        let ids = orders.flatMap(\.cardParts).map(\.transfer)
        return Dictionary(uniqueKeysWithValues: zip(ids, try await snapshot.transfers(ids).map(\.version.instant)))
    }

    private func typeNames(
        _ ids: [TicketTypeID],
        of event: EventID
    ) async throws(TransactionError) -> [TicketTypeID: String] {
        let types = try await snapshot.ticketTypes(ids, of: event)
        return Dictionary(uniqueKeysWithValues: zip(ids, types.map(\.details.name)))
    }

    private func returnedAmounts(
        of reservations: [Reservation],
        to event: EventSummary
    ) async throws(TransactionError) -> [TicketID: Int64] {
        var payments: [(id: PaymentID, payer: UserID)] = []
        if event.hasChargebacks {
            payments = reservations.flatMap { reservation in reservation.cardPaymentIDs.map { ($0, reservation.holder) }
            }
        }
        let chargebacks = try await snapshot.chargebacks(of: payments, borneBy: event.id, from: .sales)
        var amounts: [TicketID: Int64] = [:]
        for reservation in reservations {
            let chargedBack = reservation.cardPaymentIDs.reduce(0) { $0 + (chargebacks[$1] ?? 0) }
            guard chargedBack > 0 || !reservation.refunds.isEmpty else { continue }
            for (ticket, amount) in zip(reservation.tickets, reservation.returnedAmounts(chargedBack: chargedBack)) {
                amounts[ticket] = amount
            }
        }
        return amounts
    }
}

extension Reservation {
    /// Divides the refunds and chargebacks among the tickets, without a remainder.
    ///
    /// A refund first covers the prices of the tickets that it ended. All other money covers the remaining prices in
    /// order. The last ticket takes any excess, which exists while an overlap with a chargeback awaits its correction.
    fileprivate func returnedAmounts(chargedBack: Int64) -> [Int64] {
        let prices =
            isPricedOffline ? tickets.map { share(of: total, for: $0).amount } : items.flatMap(\.pricesOfPlaces)
        var amounts = prices.map { _ in Int64(0) }
        func cover(_ indices: [Int], with money: Int64) -> Int64 {
            indices.reduce(money) { left, index in
                let part = min(left, prices[index] - amounts[index])
                amounts[index] += part
                return left - part
            }
        }
        var unassigned = chargedBack
        for refund in refunds {
            unassigned += cover(refund.tickets.compactMap(tickets.firstIndex), with: refund.amount)
        }
        let excess = cover(Array(prices.indices), with: unassigned)
        amounts[amounts.count - 1] += excess
        return amounts
    }
}
