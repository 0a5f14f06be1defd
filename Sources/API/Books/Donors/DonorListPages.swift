import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import APISpreadsheets
import HTTPTypes
import Hummingbird
import KVStore

/// An organization's lists of gifts and donors, their exports, and the page of one donor. They are for its managers and
/// owners. The admin role gives no access.
struct DonorListPages: PlatformPageGroup {
    private static let path = "/organizations/{organization}"
    private static let pageSize = 50
    private static let filters = ["q", "event", "source", "from", "to", "amount"]

    private let platform: Platform
    private let lists: DonorLists
    private let budget: MemoryBudget

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        lists = platform.donorLists
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path + "/gifts", for: .users, show: showGifts),
            PageRoute(Self.path + "/gifts.csv", for: .users, show: exportGifts),
            PageRoute(Self.path + "/donors", for: .users, show: showDonors),
            PageRoute(Self.path + "/donors.csv", for: .users, show: exportDonors),
            PageRoute(Self.path + "/donors/{donor}", for: .users, show: showDonor),
            PageRoute("/organize/{event}/donors/{page}", for: .users, show: leadFromEvent),
        ]
    }

    /// Redirects from an event's pages to the matching page of its organization, with the event preselected.
    @Sendable private func leadFromEvent(_ call: PageCall) async throws -> PageReply {
        let event = try await platform.events.event(call.id("event")).record
        let visit = try await DonorsVisit(call, platform, of: event.organizationID)
        let pages = [
            "list": "gifts?event=", "record": "offline-gifts/new?event=", "import": "imports?event=",
            "thank": "messages?to=donors-", "write": "messages?to=tickets-",
        ]
        guard let page = pages[call.part("page")] else { throw Problem.notFound() }
        return .redirect("\(visit.root)/\(page)\(event.id)")
    }

    /// Returns the start of a link to a new report. The template appends the name of a ranking.
    private static func reportRoot(of organization: OrganizationID) -> String {
        "/reports/of/\(organization)/queries/new?ranking="
    }

    // MARK: Gifts

    private struct GiftsView {
        let causes: [SelectOption]
        let gifts: [ReceivedGiftRow]
        let reports: String
        let sum: String?
        /// Whether a filter other than the search text is set.
        let isNarrowed: Bool
        /// Whether any filter is set, including the search text.
        let isFiltered: Bool
        let export: String
        let more: String?
    }

    @Sendable private func showGifts(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        var form = call.prefilledForm(Self.filters)
        let filter = Self.filter(&form, visit)
        let page = try await lists.gifts(
            of: visit.organization,
            filter,
            call.page(limit: Self.pageSize),
            for: visit.user
        )
        let query = form.query(Self.filters)
        let view = GiftsView(
            causes: visit.overview.events.map {
                SelectOption(value: $0.id.description, text: $0.details.name, isChosen: $0.id == filter.event)
            },
            gifts: page.items.map { ReceivedGiftRow($0, visit) },
            reports: Self.reportRoot(of: visit.organization),
            sum: try await sum(of: page, isFirst: call.page(limit: Self.pageSize).after == nil, filter, visit),
            isNarrowed: !form.query(Array(Self.filters.dropFirst())).isEmpty,
            isFiltered: !query.isEmpty,
            export: visit.root + "/gifts.csv" + (query.isEmpty ? "" : "?" + query),
            more: call.next(page).map { query.isEmpty ? $0 : $0 + "&" + query }
        )
        return .page("received-gifts", view, title: "Gifts", form: form)
    }

    /// Returns the total of all matching gifts if the filter has a first day and matches few enough gifts. Otherwise
    /// returns the total of this page.
    private func sum(
        of page: Page<ReceivedGift>,
        isFirst: Bool,
        _ filter: ReceivedGiftFilter,
        _ visit: DonorsVisit
    ) async throws -> String? {
        func text(_ sums: DonorSums) -> String {
            sums.all.isEmpty ? "0" : sums.all.map { MoneyText.exact($0) }.joined(separator: " + ")
        }
        if page.items.isEmpty { return nil }
        let shown = page.items.reduce(into: DonorSums()) { $0.add($1.net) }
        if isFirst, page.next == nil { return "Sum: \(text(shown))" }
        if filter.from != nil, let all = try await lists.sum(of: visit.organization, filter, for: visit.user) {
            return "Total of all pages: \(text(all))"
        }
        return "Total of this page: \(text(shown))"
    }

    @Sendable private func exportGifts(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        var form = call.prefilledForm(Self.filters)
        let filter = Self.filter(&form, visit)
        guard form.faults.isEmpty else { return .redirect(visit.root + "/gifts?" + form.query(Self.filters)) }
        let export = DonorExport(gifts: try await lists.exportGifts(of: visit.organization, filter, for: visit.user))
        return .other(try export.response(within: budget))
    }

    private static func filter(_ form: inout Form, _ visit: DonorsVisit) -> ReceivedGiftFilter {
        var filter = ReceivedGiftFilter()
        filter.search = form.text("q") ?? ""
        filter.event = form.text("event") == nil ? nil : visit.cause(&form)?.id
        filter.source = form.optional("source", "Kind", .choice(ReceivedGift.Source.self))
        filter.from = form.optional("from", "From", .date)
        filter.to = form.optional("to", "To", .date)
        filter.amounts = amounts(&form, visit)
        return filter
    }

    /// Reads the amount in each of the organization's currencies that can express it.
    static func amounts(_ form: inout Form, _ visit: DonorsVisit) -> [Money]? {
        let currencies = Set(visit.overview.events.map(\.currency)).sorted()
        guard let typed = form.text("amount"), let first = currencies.first else { return nil }
        let found = currencies.compactMap { currency in
            MoneyText.amount(typed, in: currency).map { Money($0, currency) }
        }
        return found.isEmpty ? form.amount("amount", "Amount", in: first).map { [Money($0, first)] } : found
    }

    // MARK: Donors

    private struct DonorsView {
        let donors: [DonorRow]
        let reports: String
        let isFiltered: Bool
        let export: String
        let more: String?
        let wasDeleted: Bool
    }

    @Sendable private func showDonors(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let organization: OrganizationID = try call.id("organization")
        let root = "/organizations/\(organization)"
        let form = call.prefilledForm(["q"])
        let search = TextSearch(form.text("q") ?? "")
        let query = form.query(["q"])
        let page = try await lists.donors(
            of: organization,
            matching: search,
            call.page(limit: Self.pageSize),
            for: user
        )
        let view = DonorsView(
            donors: page.items.map { DonorRow($0, under: root) },
            reports: Self.reportRoot(of: organization),
            isFiltered: !query.isEmpty,
            export: root + "/donors.csv" + (query.isEmpty ? "" : "?" + query),
            more: call.next(page).map { query.isEmpty ? $0 : $0 + "&" + query },
            wasDeleted: call.query["deleted"] != nil
        )
        return .page("donors", view, title: "Donors", form: form)
    }

    @Sendable private func exportDonors(_ call: PageCall) async throws -> PageReply {
        let search = TextSearch(call.query["q"] ?? "")
        let rows = try await lists.exportDonors(of: call.id("organization"), matching: search, for: call.user())
        return .other(try DonorExport(donors: rows).response(within: budget))
    }

    private struct DonorView {
        let donor: DonorRow
        let record: DonorProfileView
        let offersGiftAid: Bool
        let gifts: [ReceivedGiftRow]
        let more: String?
    }

    @Sendable private func showDonor(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let id = try call.id("donor", as: UserID.self).rawValue
        let profile = try await platform.donorDirectory.profile(DonorID(id), of: visit.organization, for: visit.user)
        let donor = DonorRow(profile.summary, under: visit.root)
        let record = DonorProfileView(profile, visit, outcome: call.query["done"])
        var filter = ReceivedGiftFilter()
        filter.donor = id
        let page = try await lists.gifts(
            of: visit.organization,
            filter,
            call.page(limit: Self.pageSize),
            for: visit.user
        )
        let gifts = page.items.map { ReceivedGiftRow($0, visit, namesDonor: false) }
        let view = DonorView(
            donor: donor,
            record: record,
            offersGiftAid: try await platform.services.database.snapshot().offersGiftAid(visit.organization),
            gifts: gifts,
            more: call.next(page)
        )
        return .page("donor", view, title: donor.name)
    }
}

/// A row of the partial `received-gift-rows`.
struct ReceivedGiftRow: Sendable {
    let id: String
    /// Nil for an online gift, which has no page of its own.
    let link: String?
    let who: String?
    let donorLink: String?
    let email: String?
    let cause: String
    let day: String
    let how: String
    let message: String?
    let tribute: String?
    /// What the organization has kept.
    let amount: String
    /// Why `amount` is less than the gift, if it is.
    let reduction: String?
    /// The gift's transaction id, receipt number, gateway id and card fee, as one line.
    let numbers: String
    let receiptLink: String?
    let refundLink: String?
    let recurringLink: String?
    let moveLink: String?

    init(_ gift: ReceivedGift, _ visit: DonorsVisit, namesDonor: Bool = true) {
        id = "\(gift.id)"
        link = gift.source == .offline ? "\(visit.root)/offline-gifts/\(id)" : nil
        who = namesDonor ? gift.donorText : nil
        donorLink = namesDonor ? gift.donor.map { "\(visit.root)/donors/\($0.id)" } : nil
        email = namesDonor ? gift.donor?.email : nil
        cause = gift.cause
        day = DonorsText.day(gift.date)
        let isRecurring = gift.online?.recurringGift != nil
        recurringLink = isRecurring ? "\(visit.root)/recurring-gifts/\(id)" : nil
        let parts = [
            gift.methodText, gift.reference,
            isRecurring ? "recurring" + (gift.recurring.map { " (\($0.name))" } ?? "") : nil,
        ]
        how = parts.compactMap(\.self).joined(separator: ", ")
        message = gift.message
        tribute = gift.tribute
        amount = MoneyText.short(gift.net)
        reduction = Self.reduction(of: gift)
        moveLink = namesDonor ? nil : "\(visit.root)/gifts/\(gift.id)/move"
        let fee = gift.fee.flatMap { $0 > 0 ? "card fee \(MoneyText.exact(Money($0, gift.money.currency)))" : nil }
        numbers = ["Transaction \(gift.id)", gift.receiptNumber.map { "receipt \($0)" }, gift.gatewayID, fee]
            .compactMap(\.self)
            .joined(separator: ", ")
        receiptLink = gift.isAnonymous || gift.isVoid ? nil : "\(visit.root)/gifts/\(gift.id)/receipt"
        refundLink = gift.net.amount > 0 ? "/organize/\(gift.event)/gifts/\(id)" : nil
    }

    private static func reduction(of gift: ReceivedGift) -> String? {
        let given = MoneyText.short(gift.money)
        if gift.isVoid { return "\(given), \(gift.voidReason)" }
        let parts = gift.returns.map {
            let verb = $0.kind == .refund ? "refunded" : "charged back"
            let state = $0.isOwed ? "still owed as a refund since" : "\(verb) on"
            return "\(MoneyText.short(Money($0.amount, gift.money.currency))) \(state) \(DonorsText.day($0.date))"
        }
        return parts.isEmpty ? nil : (["\(given) given"] + parts).joined(separator: ", ")
    }
}

struct DonorRow: Sendable {
    let id: String
    let link: String
    let name: String
    let email: String?
    let mailto: String?
    let postal: String?
    let allowsContact: Bool
    let given: String
    let giftCount: String
    let lastGift: String?
    let recurring: String?

    /// - Parameter root: The path of the organization's pages.
    init(_ row: DonorSummary, under root: String) {
        id = "\(row.donor.id)"
        link = "\(root)/donors/\(id)"
        name = row.donor.label
        email = row.donor.email
        mailto = email.map { "mailto:" + URLText.encoded($0).replacing("%40", with: "@") }
        postal = row.donor.address
        allowsContact = row.donor.allowsContact
        given = row.given.all.isEmpty ? "0" : row.given.all.map { MoneyText.short($0) }.joined(separator: " + ")
        giftCount = DonorsText.count(row.giftCount, "gift")
        lastGift = row.lastGift.map(DonorsText.day)
        recurring = row.recurring?.name
    }
}
