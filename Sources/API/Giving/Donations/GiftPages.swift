package import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// An event's gifts, and refunds by its organizers.
struct GiftPages: OrganizerPageGroup {
    private static let pageSize = 40

    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute("/organize/{event}/gifts", for: .users, show: showAll),
            PageRoute(
                "/organize/{event}/gifts/{transaction}",
                for: .users,
                performing: [.refundTransaction],
                show: showOne,
                send: refund
            ),
        ]
    }

    private struct Row: Sendable {
        let id: String
        let who: String
        let when: String
        let amount: String
        let note: String?
        let canRefund: Bool
        /// The page of an offline gift.
        let details: String?
        let message: String?
        /// The donor's options.
        let notes: [String]
        /// Whether the row links to the donor's copy of the receipt, which organizers may read only after the donor was
        /// erased, and never for an anonymous gift. This does not restrict the organization's register of receipts.
        let hasReceipt: Bool
    }

    private struct All: Sendable {
        let gifts: [Row]
        let more: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let page = try await platform.gifts(to: event, [.donor, .returns]).page(
            ReceivedGiftFilter(),
            call.page(limit: Self.pageSize)
        )
        let clock = EventTimeFormatter(event, platform.services.now)
        let erased = try await platform.services.database.snapshot().erased(among: page.items.compactMap(\.payer))
        let rows = page.items.map { gift in
            Row(
                id: "\(gift.id)",
                who: gift.donorText,
                when: gift.timeText(clock),
                amount: MoneyText.exact(gift.net),
                note: gift.returnsText,
                canRefund: gift.source == .online && gift.net.amount > 0,
                details: gift.offline.map { "/organizations/\($0.organization)/offline-gifts/\($0.id)" },
                message: gift.message,
                notes: Self.notes(gift),
                hasReceipt: gift.payer.map(erased.contains) ?? false
            )
        }
        let view = All(
            gifts: rows,
            more: call.next(page)
        )
        return .page("event-gifts", view, title: "Gifts to " + event.details.name)
    }

    private static func notes(_ gift: ReceivedGift) -> [String] {
        let notes: [String?] = [
            gift.tribute.map { "In honour of \($0)" },
            gift.fulfillsPledge ? "Pays a matching pledge" : nil,
            gift.coveredFee > 0 ? "Covers the card fee" : nil,
        ]
        return notes.compactMap(\.self)
    }

    // MARK: Refunds

    private struct One: Sendable {
        let name: String
        let event: String
        let amount: String
        let note: String?
        let sign: String
        let when: String
    }

    /// Returns the gift named in the path. Throws 404 if it was not made to `event`.
    private func gift(_ call: PageCall, to event: Event) async throws -> ReceivedGift {
        let id: TransferID = try call.id("transaction")
        guard let found = try await platform.gifts(to: event, .returns).gift(id.rawValue), found.source == .online
        else {
            throw Problem.notFound()
        }
        return found
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let gift = try await gift(call, to: event)
        let view = One(
            name: event.details.name,
            event: event.id.description,
            amount: MoneyText.exact(gift.net),
            note: gift.returnsText,
            sign: MoneyText.sign(event.currency),
            when: gift.timeText(EventTimeFormatter(event, platform.services.now))
        )
        return .page("event-gift", view, title: "Refund a gift")
    }

    @Sendable private func refund(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let transfer = TransferID(try await gift(call, to: event).id)
        let (amount, reason) = try call.read { form in
            (
                form.amount("amount", "Amount", in: event.currency),
                form.optional("reason", "Reason", .text(1...500, lines: true))
            )
        }
        let body = JSONInput.array([amount.map { .integer($0) } ?? .null, reason.map { .string($0) } ?? .null])
        let key = try call.key(for: .refundTransaction.with(transfer), choosing: body)
        do {
            _ = try await call.runIdempotent {
                try await platform.refunds.refund(
                    transfer,
                    amount: amount,
                    reason: reason,
                    by: call.user(),
                    isPrivileged: false,
                    once: key,
                    answer: PaymentSchemas.answer
                )
            }
        } catch let error as DomainError where error.matches(.refundTooLarge) {
            var form = call.form.renewed()
            form.refuse("amount", "Amount", "This is more than remains of this gift.")
            throw FormRejection(form: form, status: 409)
        } catch let error as DomainError where error.matches(.insufficientFunds) {
            let words = "The event no longer has this money: it was paid out or refunded"
            throw FormRejection(form: call.form.renewed().withNotice(words), status: 409)
        } catch TransactionError.unknown {
            return ConfirmingView(refundOf: call).reply
        }
        return .redirect("/organize/\(event.id)/money")
    }
}

extension ConfirmingView {
    /// Creates the view for an organizer's refund.
    package init(refundOf call: PageCall) {
        let lead = "Check again in a moment. The money will not be refunded twice."
        self.init("We are confirming the refund", lead, call)
    }
}
