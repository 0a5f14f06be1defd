import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Lists, pauses, resumes, repairs and ends a donor's recurring gifts. They are created on a cause's page.
struct RecurringPages: SimplePageGroup {
    private static let path = "/me/recurring"
    private static let pageSize = 20
    /// The query parameter with which a donor returns from the checkout.
    private static let returnMarker = "paid"

    /// The action of a button in the list.
    enum Step: String {
        case pause
        case resume
    }

    let platform: Platform
    private var gifts: RecurringGifts { platform.recurringGifts }

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.path,
                for: .users,
                guests: .filtered,
                performing: [.patch("/v1/recurring-gifts/{gift}"), .repairRecurringGift],
                show: showAll,
                send: change
            ),
            PageRoute(
                Self.path + "/{gift}",
                for: .users,
                guests: .object(.recurringGift),
                performing: [.patch("/v1/recurring-gifts/{gift}"), .repairRecurringGift],
                show: showOne,
                send: change
            ),
            PageRoute(
                Self.path + "/{gift}/end",
                for: .users,
                guests: .object(.recurringGift),
                performing: [.delete("/v1/recurring-gifts/{gift}")],
                show: showEnding,
                send: end
            ),
        ]
    }

    /// Returns the page on which a donor manages a recurring gift. It is the list for an account, and the gift's own
    /// page for a guest.
    static func address(of id: RecurringGiftID, for donor: UserID) -> String { donor.isGuest ? "\(path)/\(id)" : path }

    // MARK: List

    private struct ListView {
        let gifts: [RecurringRow]
        let next: String?
        /// Whether the donor has just ended a recurring gift.
        let hasEnded: Bool
        let hasChanged: Bool
        var isList = true
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let page = try await call.recurringGifts(platform, limit: Self.pageSize)
        let last = try await gifts.lastDonations(of: page.items.map(\.record))
        let events = try await platform.events.events(page.items.flatMap { $0.record.gift.allocations.map(\.event) })
        var rows: [RecurringRow] = []
        for (gift, last) in zip(page.items, last) {
            rows.append(try await RecurringRow(gift, last: last, events, platform))
        }
        let view = ListView(
            gifts: rows,
            next: call.next(page),
            hasEnded: call.request.isRead && call.query["ended"] != nil,
            hasChanged: call.request.isRead && call.query["changed"] != nil
        )
        return .page("recurring", view, title: tr("Your recurring gifts"))
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let stored: Stored<RecurringGift>
        do {
            stored = try await call.ownGifts(platform).gift(call.id("gift"))
        } catch let error as DomainError where error == .notFound {
            guard try await gifts.hasEnded(call.id("gift"), of: call.user()) else { throw error }
            return Self.ended
        }
        if call.request.isRead, call.query[Self.returnMarker] != nil {
            return .redirect("/me/gifts/\(stored.record.lastDonation)")
        }
        let last = try await gifts.lastDonations(of: [stored.record])[0]
        let events = try await platform.events.events(stored.record.gift.allocations.map(\.event))
        let view = ListView(
            gifts: [try await RecurringRow(stored, last: last, events, platform)],
            next: nil,
            hasEnded: false,
            hasChanged: call.request.isRead && call.query["changed"] != nil,
            isList: false
        )
        return .page("recurring", view, title: tr("Your recurring gifts"))
    }

    private static var ended: PageReply {
        let links = [ResultView.Link("/#causes", tr("See the causes"))]
        return ResultView(.off, tr("Your recurring gift has ended"), tr("You will not be charged again."), links).page()
    }

    // MARK: Pausing

    /// Pauses or resumes a recurring gift. The form carries the version that the donor saw, so a late submission cannot
    /// undo a newer change.
    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        if call.form.text("step") == "pay" { return try await repair(call) }
        // The gift in the path takes precedence. Only the list's form names a gift, and `ownGifts(including:_:)` checks
        // a guest's pass for it.
        let named = call.part("gift").isEmpty ? call.form.text("gift") : call.part("gift")
        guard let id = named.flatMap({ RecurringGiftID($0) }),
            let version = call.form.text("version").flatMap({ UInt64($0) }),
            let step = call.form.text("step").flatMap({ Step(rawValue: $0) })
        else { throw Self.refusal(of: .stale, call) }
        let own = try await call.ownGifts(including: id, platform)
        do {
            try await call.repeating { try await apply(step, id, seen: Timestamp(version), own) }
        } catch let error as DomainError {
            throw Self.refusal(of: error, call)
        } catch TransactionError.unknown, TransactionError.noLeader {
            return Self.confirming(tr("We are changing your recurring gift"), call)
        }
        return .redirect(Self.address(of: id, for: own.user))
    }

    private func apply(
        _ step: Step,
        _ id: RecurringGiftID,
        seen version: Timestamp,
        _ own: OwnRecurringGifts
    ) async throws {
        do {
            _ = try await own.change(id, .init(isActive: step == .resume), seen: version)
        } catch let error as DomainError where error == .stale {
            // Not an error if the gift is already in the requested state, as after a double click or a lost response.
            let status = try await own.gift(id).record.status
            guard status == (step == .resume ? .active : .paused) else { throw error }
        }
    }

    /// Maps a failed change to a message above the list.
    private static func refusal(of error: DomainError, _ call: PageCall) -> FormRejection {
        let words =
            switch error.code {
            case DomainError.stale.code: tr("This gift has changed since you opened the page. Please review it")
            case DomainError.notFound.code: tr("This gift has already ended")
            case ProblemKind.eventClosed.code:
                tr("Its causes do not accept this gift now")
            case ProblemKind.disputeOpen.code:
                tr("One of the gifts is disputed. Nothing is charged until your bank has decided.")
            case ProblemKind.nothingDue.code, ProblemKind.paymentInProgress.code, ProblemKind.sharedPayment.code:
                tr("This gift has changed since you opened the page. Please review it")
            default: error.detail
            }
        return FormRejection(form: call.form.renewed().withNotice(words), status: Problem(error).status.code)
    }

    /// Returns the page for an unknown outcome, from which the form can be resubmitted unchanged.
    private static func confirming(_ headline: String, _ call: PageCall) -> PageReply {
        ConfirmingView(
            headline,
            tr("Check again in a moment to make sure the change was saved."),
            call
        ).reply
    }

    // MARK: Paying a failed date

    private func repair(_ call: PageCall) async throws -> PageReply {
        let id: RecurringGiftID = try call.id("gift")
        let key = try call.key(for: .repairRecurringGift.with(id), nil)
        let query = CheckoutReturn.query(for: call)
        let returnURL =
            call.site(or: platform.site) + "\(Self.path)/\(id)" + (query.isEmpty ? "?" : query + "&")
            + Self.returnMarker
        do {
            let own = try call.ownGifts(platform)
            _ = try await call.runIdempotent {
                try await own.repair(id, returnURL: returnURL, once: key, answer: RecurringGiftSchemas.answer)
            }
        } catch TransactionError.unknown, TransactionError.noLeader {
            let lead = tr("Check again in a moment. You will not be charged twice.")
            return ConfirmingView(tr("We are still confirming your gift"), lead, call).reply
        } catch {
            if let rejection = FormRejection(card: error, call.form) { throw rejection }
            throw (error as? DomainError).map { Self.refusal(of: $0, call) } ?? error
        }
        let donation = try await gifts.gift(id, for: key.caller).record.lastDonation
        return .redirect("/me/gifts/\(donation)?" + CheckoutView.forward)
    }

    // MARK: Ending

    private struct EndView {
        let names: String
        let amount: String
        let often: String
        /// Whether the latest gift is still processing and so may yet be paid.
        let isConfirming: Bool
        let back: String
    }

    @Sendable private func showEnding(_ call: PageCall) async throws -> PageReply {
        let gift = try await call.ownGifts(platform).gift(call.id("gift")).record
        // If the first gift was declined, the recurring gift never started, and there is nothing to end.
        let back = Self.address(of: gift.id, for: gift.gift.donor)
        if gift.status == .declined { return .redirect(back) }
        let last = try await gifts.lastDonations(of: [gift])
        let view = EndView(
            names: gift.names(try await platform.events.events(gift.gift.allocations.map(\.event))),
            amount: MoneyText.short(gift.gift.total),
            often: gift.interval.words,
            isConfirming: last.contains { $0.record.status == .processing },
            back: back
        )
        return .page("end-gift", view, title: tr("End a recurring gift"))
    }

    @Sendable private func end(_ call: PageCall) async throws -> PageReply {
        let id: RecurringGiftID = try call.id("gift")
        let own = try call.ownGifts(platform)
        let isWhole = try await own.isWhole(id)
        do {
            try await call.repeating { try await own.end(id) }
        } catch TransactionError.unknown, TransactionError.noLeader {
            return Self.confirming(tr("We are ending your recurring gift"), call)
        }
        // The gift's own page is closed once only withheld shares are left.
        return isWhole ? .redirect(Self.address(of: id, for: own.user) + "?ended") : Self.ended
    }
}
