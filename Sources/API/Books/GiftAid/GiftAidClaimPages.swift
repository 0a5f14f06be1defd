import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The pages that preview, make and withdraw Gift Aid claims, and record the payment by HMRC, the UK tax authority.
struct GiftAidClaimPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    private static let fields = ["from", "to", "imported", "otherNames"]

    var routes: [PageRoute] {
        [
            PageRoute(GiftAidVisit.path, for: .users, show: showAll),
            PageRoute(
                GiftAidVisit.path + "/next-claim",
                for: .users,
                keeping: Self.fields,
                performing: [.claimGiftAid],
                show: showNext,
                send: claim
            ),
            PageRoute(
                GiftAidVisit.path + "/claims/{claim}",
                for: .users,
                performing: [.post("/v1/organizations/{id}/gift-aid/claims/{claim}/withdraw")],
                show: showOne,
                send: withdraw
            ),
            PageRoute(
                GiftAidVisit.path + "/claims/{claim}/payment",
                for: .users,
                performing: [.put("/v1/organizations/{id}/gift-aid/claims/{claim}/payment")],
                show: showPayment,
                send: setPaid
            ),
        ]
    }

    private struct ListView: Sendable {
        let claims: [GiftAidClaimView]
        let more: String?
    }

    private struct ClaimView: Sendable {
        /// Nil if the selection is invalid.
        let claim: GiftAidClaimView?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let page = try await visit.giftAid.claims(call.page(limit: GiftAidVisit.pageSize))
        let claims = page.items.map { GiftAidClaimView($0, visit) }
        let view = ListView(claims: claims, more: call.next(page))
        return .page("gift-aid-claims", view, title: "Gift Aid")
    }

    private static func selection(_ form: inout Form) -> GiftAid.Selection {
        GiftAid.Selection(
            from: form.optional("from", "From", .date),
            to: form.optional("to", "To", .date),
            includesImported: form.isTicked("imported"),
            includesOtherNames: form.isTicked("otherNames")
        )
    }

    @Sendable private func showNext(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        var form: Form = call.form
        var next: GiftAidClaimView? = nil
        do {
            if form.faults.isEmpty {
                next = GiftAidClaimView(try await visit.giftAid.preview(call.read(Self.selection)), visit)
            }
        } catch let rejection as FormRejection {
            form = rejection.form
        } catch let error as DomainError where !Problem(error).faults.isEmpty {
            form = form.refused(Problem(error))
        }
        let view = ClaimView(claim: next)
        return .page("gift-aid-next", view, title: "The next Gift Aid claim", form: form)
    }

    @Sendable private func claim(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let selection = try call.read(Self.selection)
        let key = try call.formKey(for: .claimGiftAid.with(visit.giftAid.organization))
        let response = try await call.runIdempotent {
            try await visit.giftAid.claim(selection, once: key, answer: GiftAidSchemas.claimed)
        }
        return .redirect("\(visit.root)/claims/\(try response.made(GiftAidClaimID.self))")
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let claim = GiftAidClaimView(try await visit.giftAid.schedule(call.id("claim")), visit)
        let view = ClaimView(claim: claim)
        return .page("gift-aid-claim", view, title: "Gift Aid claim " + claim.id)
    }

    @Sendable private func showPayment(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let claim = try await visit.giftAid.schedule(call.id("claim")).claim
        var form = call.form.editing { Self.suggestPayment(of: claim, in: &$0) }
        if call.request.isRead {
            form.suggest(visit.day(at: platform.services.now).description, for: "date")
            form.suggest(Money(abs(claim.due), GiftAidChoice.currency).decimal, for: "amount")
        }
        let view = ClaimView(claim: GiftAidClaimView(claim, visit))
        return .page("gift-aid-payment", view, title: claim.due < 0 ? "Your repayment" : "HMRC’s payment", form: form)
    }

    private static func suggestPayment(of claim: GiftAidClaim, in form: inout Form) {
        form.suggest(claim.paidOn?.description, for: "date")
        form.suggest(claim.paid.map { Money(abs($0), GiftAidChoice.currency).decimal }, for: "amount")
    }

    @Sendable private func setPaid(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let id = try call.id("claim", as: GiftAidClaimID.self)
        let stored: PageCall.StoredFields = {
            Self.suggestPayment(of: try await visit.giftAid.schedule(id).claim, in: &$0)
        }
        try await call.savingChanges(to: stored) { call in
            let (day, amount) = try call.read { form in
                let day = form.optional("date", "Paid on", .date)
                return (day, form.amount("amount", "Amount", in: GiftAidChoice.currency, allowingZero: true))
            }
            let isRepayment = try await visit.giftAid.schedule(id).claim.due < 0
            let signed = amount.map { isRepayment ? -$0 : $0 }
            try await call.repeating { _ = try await visit.giftAid.setPaid(id, on: day, amount: signed) }
        }
        return .redirect("\(visit.root)/claims/\(id)")
    }

    @Sendable private func withdraw(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        try call.read { form in
            if !form.isTicked("unpaid") { form.refuse("unpaid", "Withdraw", "Confirm that HMRC has not accepted it.") }
        }
        try await call.repeating { _ = try await visit.giftAid.withdraw(call.id("claim")) }
        return .redirect(visit.root)
    }
}
