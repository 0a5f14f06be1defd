import APIPageFramework
import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// A donor's gifts: status, receipt and history.
struct DonorPages: PlatformPageGroup {
    private static let pageSize = 20

    private let platform: Platform
    private let users: UserAccounts
    private let causes: CauseStates

    init?(_ services: PageServices, _ platform: Platform) {
        guard let users = services.users else { return nil }
        self.platform = platform
        self.users = users
        causes = services.causeStates(platform)
    }

    var routes: [PageRoute] {
        [
            PageRoute("/me/gifts", for: .users, guests: .address, show: showAll),
            PageRoute("/me/gifts/{donation}", for: .users, guests: .object(.donation), show: showOne),
            PageRoute("/me/gifts/{donation}/receipt", for: .users, guests: .object(.donation), show: showReceipt),
            PageRoute("/me/gifts/by/{attempt}", for: .users, guests: .visit, show: find),
        ]
    }

    // MARK: Status

    private struct OutcomeView {
        let headline: String
        let total: String
        let to: String
        let at: Moment
        let isConfirming: Bool
        let decline: DeclineText?
        let isSettled: Bool
        /// The URL of the bank's confirmation page, if the payer must confirm there.
        let bank: String?
        let receipt: String
        let cause: String
        /// The URL of the form for a retry; nil if the gift belongs to an active or paused recurring gift.
        let again: String?
        let series: (any Sendable)?
        let progress: CauseProgress?
        let email: String?
        /// The organizer's own thanks, by paragraph.
        let thanks: [String]
        let tribute: String?
        let fee: String?
        /// What sponsors have added to this gift so far.
        let matched: String?
        let share: ShareLinks?
    }

    /// Shows a gift's status. A failure is shown only after the payment has been declined.
    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let (found, payment) = try await CheckoutView.reading(call) {
            try await platform.donations.status(of: call.id("donation"), by: call.user())
        }
        let pass = call.context.caller?.guest
        let donation = try await platform.guests.part(of: found, openTo: pass).record
        let made = found.paidAt
        if let page = try await ResultView(returned: donation, platform) { return page.page() }
        let ids = donation.legs.map(\.event)
        let events = try await platform.events.events(ids)
        let first = ids.first.flatMap { events[$0]?.record }
        let isSettled = donation.status == .succeeded
        var totals: Causes.Totals?
        if isSettled, ids.count == 1, let cause = causes.shared(ids[0], including: found.version) {
            totals = cause.totals
            PageScope.update { $0.host = cause.organizer }
        } else {
            ReadScope.expect(keys: first?.namedOrganization.map(OrganizationIdentity.keys(of:)) ?? [])
            if isSettled, ids.count == 1 { totals = try await platform.causes.totals(of: ids).values.first }
            try await PageScope.host(ids.compactMap { events[$0]?.record }, platform)
        }
        let names = ids.compactMap { events[$0]?.record.details.name }
        let total = MoneyText.short(donation.total)
        let to = names.joined(separator: ", ")
        let what = tr("\(total) for \(to)")
        let now = platform.services.now
        if let page = CheckoutView.page(of: payment, for: what, cancel: tr("Cancel this gift"), at: now, call) {
            return page
        }
        let decline = donation.status == .declined ? DeclineText(payment) : nil
        let bank = payment?.bankURL
        let headline =
            switch donation.status {
            case .succeeded: tr("Thank you. Your \(total) has arrived.")
            case .declined: DeclineText(payment).headline
            case .processing:
                bank == nil ? tr("We are still confirming your payment") : tr("Your bank wants you to confirm")
            }
        let series = try await GiftRepetition.provider?.series(of: donation, for: pass, platform)
        let email = try await isSettled ? users.accounts.user(donation.donor).record.profile.email : nil
        let mayBeMatched = isSettled && totals?.pledges.isEmpty != true
        let matched = try await mayBeMatched ? platform.pledges.matched(of: donation) : 0
        let text = { (amount: Int64) in amount > 0 ? MoneyText.short(Money(amount, donation.currency)) : nil }
        let view = OutcomeView(
            headline: headline,
            total: total,
            to: to,
            at: Moment(made, now: now),
            isConfirming: donation.status == .processing,
            decline: decline,
            isSettled: isSettled,
            bank: bank,
            receipt: "/me/gifts/\(donation.id)/receipt",
            cause: "/causes/\(ids.first.map { "\($0)" } ?? "")",
            again: Self.again(donation, series),
            series: series?.view,
            progress: first.flatMap { event in totals.map { CauseProgress(event, $0) } },
            email: isSettled ? email : nil,
            thanks: isSettled ? ids.flatMap { events[$0]?.record.details.thankYou?.paragraphs ?? [] } : [],
            tribute: donation.options.tribute,
            fee: isSettled ? text(donation.options.coveredFee) : nil,
            matched: text(matched),
            share: isSettled ? first.flatMap { ShareLinks($0, site: call.site(or: platform.site)) } : nil
        )
        let isWaiting = donation.status == .processing && bank == nil
        return .page("gift", view, title: headline, refreshSeconds: isWaiting ? 3 : nil)
    }

    /// Returns the URL of the form prefilled with the same gift, or nil if its series is active or paused.
    private static func again(_ donation: Donation, _ series: DonationSeries?) -> String? {
        let interval: String
        switch series?.retry ?? .once {
        case .once: interval = ""
        case .restart(let name): interval = "&interval=" + name
        case .automatic: return nil
        }
        let cause = donation.legs.first.map { "\($0.event)" } ?? ""
        let options = donation.options
        let amount = MoneyText.plain(Money(donation.total.amount - options.coveredFee, donation.currency))
        let ticks = [
            ("anonymous", donation.isAnonymous), ("fee", options.coveredFee > 0), ("public", options.showsName),
            ("contact", options.allowsContact),
        ]
        let ticked = ticks.filter(\.1).map { "&\($0.0)=on" }.joined()
        let pledge = options.fulfillsPledge ? "&pledge=" + (options.pledge?.description ?? "on") : ""
        let tribute = options.tribute.map { "&tribute=" + URLText.encoded($0) } ?? ""
        return "/causes/\(cause)?amount=\(URLText.encoded(amount))\(interval)\(ticked)\(pledge)\(tribute)#give"
    }

    /// Finds a gift by its form's attempt id, which is all that a donor returning from the bank has.
    @Sendable private func find(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let attempt = call.part("attempt")
        guard (1...64).contains(attempt.utf8.count) else { throw Problem.notFound() }
        var id: DonationID?
        switch try await platform.requests.outcome(caller: user, route: call.scope(of: GiftForm.route), key: attempt) {
        case .paying(let payment):
            id = DonationID(checking: try await platform.payments.payment(payment, for: user).purpose.id)
        case .concluded(.answered(let answer)): id = try answer.made()
        case .concluded(.refused):
            return ResultView(
                .red,
                tr("Your gift did not go through"),
                tr("You have not been charged."),
                [.init("/#causes", tr("Back to the causes"))]
            ).page()
        case .absent, .begun, .refunding: break
        }
        if let id { return .redirect("/me/gifts/\(id)") }
        return ResultView(
            .waiting,
            tr("We are still checking your gift"),
            tr("We do not know yet whether it went through. Please do not give again until you see the result here."),
            [.init(call.request.uri.path, tr("Check again")), .init("/me/gifts", tr("All my gifts"), isQuiet: true)]
        ).page(status: .accepted)
    }

    // MARK: Receipt

    private struct ReceiptView {
        struct Row {
            let name: String
            /// Staff find an anonymous gift only by this id.
            let transaction: String
            let amount: String
        }

        /// One organization's receipt.
        struct Part {
            let sheet: ReceiptSheet
            let rows: [Row]
            let total: String

            init(_ receipt: Receipt, _ platform: Platform) {
                sheet = ReceiptSheet(receipt, in: PageLanguage.current, platform)
                rows = receipt.lines.map {
                    Row(name: $0.cause, transaction: "\($0.gift)", amount: MoneyText.exact($0.money))
                }
                total = MoneyText.exact(receipt.sum(\.money.amount))
            }
        }

        let id: String
        let parts: [Part]
        let refunded: String?
        let chargedBack: String?
        /// The URL of the PDF version.
        let document: String
        /// False if an organization has chosen a country for its receipts: only the PDF is laid out for a tax office.
        let isPrintable: Bool
    }

    @Sendable private func showReceipt(_ call: PageCall) async throws -> PageReply {
        let found = try await platform.donations.status(of: call.id("donation"), by: call.user()).donation
        let donation = try await platform.guests.part(of: found, openTo: call.context.caller?.guest).record
        guard donation.status == .succeeded else { return .redirect("/me/gifts/\(donation.id)") }
        let issued = try await platform.receipts.receipts(ofDonation: donation.id, by: donation.donor)
            .filter(donation.isListed)
        let chargedBack = try await platform.services.database.snapshot().chargebacks(of: [donation])[donation.id]
        let view = ReceiptView(
            id: "\(donation.id)",
            parts: issued.map { ReceiptView.Part($0, platform) },
            refunded: donation.refunded > 0 ? MoneyText.exact(Money(donation.refunded, donation.currency)) : nil,
            chargedBack: chargedBack.map { MoneyText.exact(Money($0, donation.currency)) },
            document: "/me/gifts/\(donation.id)/receipt.pdf",
            isPrintable: issued.allSatisfy { $0.settings?.country == nil }
        )
        return .page("receipt", view, title: tr("Receipt for your gift"))
    }

    // MARK: History

    private struct ListView {
        let gifts: [GiftRow]
        let next: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let all = try await platform.donations.history(of: call.user(), call.page(limit: Self.pageSize))
        let page = try await platform.guests.keeping(all, openTo: call.user())
        let view = ListView(gifts: try await GiftRow.rows(page, platform), next: call.next(page))
        return .page("gifts", view, title: tr("Your gifts"))
    }
}

/// A gift in a list, for the template `my-gifts`.
package struct GiftRow: Sendable {
    let address: String
    let names: String
    let at: Moment
    let amount: String
    let paidWith: String
    let isConfirming: Bool
    let isDeclined: Bool
    let receipt: String?
    let refunded: String?
    /// The part of the refunds that has not reached the donor yet. ``refunded`` excludes it.
    let owed: String?
    let chargedBack: String?

    package static func rows(_ page: Page<Stored<Donation>>, _ platform: Platform) async throws -> [GiftRow] {
        let events = try await platform.events.events(page.items.flatMap { $0.record.legs.map(\.event) })
        let now = platform.services.now
        let snapshot = try await platform.services.database.snapshot()
        let chargebacks = try await snapshot.chargebacks(of: page.items.map(\.record))
        var owedRefunds: [DonationID: Int64] = [:]
        for donation in page.items.map(\.record) where donation.refunded > 0 && donation.payment != nil {
            owedRefunds[donation.id] = try await snapshot.returns(of: donation).owed
        }
        return page.items.map { stored in
            let donation = stored.record
            let owed = owedRefunds[donation.id] ?? 0
            let text = { (amount: Int64) in amount > 0 ? MoneyText.exact(Money(amount, donation.currency)) : nil }
            return GiftRow(
                address: "/me/gifts/\(donation.id)",
                names: donation.legs.map { events[$0.event]?.record.details.name ?? "Event \($0.event)" }
                    .joined(separator: ", "),
                at: Moment(stored.paidAt, now: now),
                amount: MoneyText.exact(donation.total),
                paidWith: (donation.payment == nil ? tr("wallet") : donation.gatewayMethod?.title ?? tr("card"))
                    + (donation.recurringGift == nil ? "" : ", " + tr("recurring")),
                isConfirming: donation.status == .processing,
                isDeclined: donation.status == .declined,
                receipt: donation.status == .succeeded ? "/me/gifts/\(donation.id)/receipt" : nil,
                refunded: text(donation.refunded - owed),
                owed: text(owed),
                chargedBack: chargebacks[donation.id].map { MoneyText.exact(Money($0, donation.currency)) }
            )
        }
    }
}
