import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes
import KVStore

/// The requester's page of a request that has no order yet, and the form with which requesters and managers cancel.
struct DispatchRequestPages: DispatchPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute("/helpers/requests/{request}", for: .users, show: show),
            PageRoute("/helpers/requests/{request}/feed", for: .users, show: follow),
            PageRoute(
                "/helpers/requests/{request}/cancel",
                for: .users,
                performing: [.cancelDispatchRequest],
                show: showCancellation,
                send: cancel
            ),
        ]
        .map { $0.sharedWithManagers(of: organization) }
    }

    @Sendable private func organization(_ call: PageCall) async throws -> OrganizationID? {
        try await database.snapshot().dispatchRequest(call.id("request"))?.record.terms.organization
    }

    private func find(_ call: PageCall) async throws -> DispatchRequestView {
        try await platform.dispatchRequests.request(call.id("request"), for: call.user())
    }

    private static func state(of request: DispatchRequest) -> String {
        request.status.name + (request.assignment.map { $0.isAccepted ? ".confirmed" : ".assigned" } ?? "")
    }

    private struct View: Sendable {
        let name: String
        let headline: String
        let lead: String
        let progress: String?
        let isConfirmed: Bool
        /// Nil once the request has ended.
        let cancel: String?
        let links: [ResultView.Link]
        let facts: FactList
        let estimate: FactList
        let withoutScript: ScriptlessReload?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let found = try await find(call)
        let request = found.request
        if let order = request.order { return .redirect(order.page) }
        if found.isForManager { return .redirect(request.deskPage) }
        let isOpen = request.isOpen
        let isSearching = request.status == .searching && request.assignment == nil
        let (headline, lead) = Self.texts(of: request)
        var facts = FactList()
        facts.add(tr("Requested"), at: request.createdAt, now: now)
        if isSearching { facts.add(tr("Searching until"), at: request.searchUntil, now: now) }
        facts.add(request.details, now: now)
        let back = ResultView.Link(MenuEntry.orders.path, tr("Your orders"), isQuiet: true)
        let view = View(
            name: request.terms.serviceName,
            headline: headline,
            lead: lead,
            progress: isSearching ? Self.progress(of: request) : nil,
            isConfirmed: request.assignment?.isAccepted == true,
            cancel: isOpen ? request.id.page + "/cancel" : nil,
            links: (isOpen ? [] : Self.repetitions(of: request)) + [back],
            facts: facts,
            estimate: FactList(
                request.estimate,
                minutes: request.details.minutes,
                request.terms.rules,
                total: tr("About")
            ),
            withoutScript: request.status == .searching ? ScriptlessReload(address: request.id.page, seconds: 5) : nil
        )
        // A manager can still assign a request that nobody has taken.
        let feed =
            request.status == .cancelled ? nil : RecordWatch.url(of: request.id.page, in: Self.state(of: request))
        return .page("helpers-request", view, title: headline, feed: feed)
    }

    private static func texts(of request: DispatchRequest) -> (String, String) {
        let seconds = request.terms.rules.offerSeconds
        let free = tr("You pay nothing.")
        return switch request.status {
        case _ where request.assignment?.isAccepted == true:
            (tr("A helper has confirmed"), tr("This page will show who is coming shortly before the start."))
        case .scheduled where request.assignment != nil:
            (tr("The request is booked"), tr("We have asked a helper, and are waiting for their answer."))
        case .searching where request.assignment != nil:
            (tr("We are asking a helper"), tr("We have asked a helper, and are waiting for their answer."))
        case .scheduled: (tr("The request is booked"), tr("We start asking helpers 30 minutes before the start."))
        case .searching, .matched:
            (
                tr("We are asking helpers nearby"),
                tr("We ask one at a time, nearest first. Each has \(seconds) seconds to answer.")
            )
        case .noAssociate:
            (
                tr("No helper is available right now"),
                failure(of: request) + " " + free
            )
        case .cancelled: (tr("The request is cancelled"), free)
        }
    }

    private static func failure(of request: DispatchRequest) -> String {
        guard request.offers == 0 else {
            return tr(request.askedCount, "We asked one helper.", "We asked {n} helpers.")
        }
        return tr("No helper was available within \(DispatchText.distance(Double(request.terms.rules.searchMeters))).")
    }

    private static func progress(of request: DispatchRequest) -> String {
        let step =
            request.openOffer == nil
            ? tr("Waiting for a helper to become available.") : tr("A helper is being asked now.")
        guard request.offers > 0 else { return step }
        return step + " " + tr(request.askedCount, "One helper asked so far.", "{n} helpers asked so far.")
    }

    /// Returns links to the form, filled in as it was.
    private static func repetitions(of request: DispatchRequest) -> [ResultView.Link] {
        guard request.details.place != nil else { return [] }
        let url = AskPages.url(repeating: request)
        return [.init(url, tr("Ask again")), .init(url + "&when=later", tr("Choose another time"), isQuiet: true)]
    }

    @Sendable private func follow(_ call: PageCall) async throws -> PageReply {
        let id = try await find(call).request.id
        let watch = RecordWatch(database: database, range: id.changeRange, page: id.page) {
            let request = try await find(call).request
            return RecordWatch.Reading(state: Self.state(of: request)) { [("progress", Self.progress(of: request))] }
        }
        return .feed(watch.feed(call))
    }

    // MARK: Cancelling

    private struct Cancellation: Sendable {
        let name: String
        let back: String
        var fee: String?
        /// Whether a manager would decide the cost, because work may have been done without a start.
        var mayBeBilled = false
        var feeWithoutWork: String?
        /// The kind of cost that the reader accepts by sending the form: `accepted` for the cancellation fee, or `work`
        /// for time that a manager may bill. Nil if the cancellation is free.
        var terms: String?
    }

    /// Returns what a cancellation would cost now. It is free if a manager other than the requester cancels.
    private func cancellation(of view: DispatchRequestView) async throws -> Cancellation {
        var cancellation = Cancellation(name: view.request.terms.serviceName, back: view.request.id.page)
        guard !view.isForManager, let id = view.request.order else { return cancellation }
        let snapshot = try await database.snapshot()
        guard let order = try await snapshot.order(id)?.record else { return cancellation }
        let fee = order.cancellationFee(at: now)
        if order.startedAt == nil, order.endedAt == nil,
            try await snapshot.mayHideWork(order, worthMoreThan: fee?.gross ?? 0, at: now)
        {
            cancellation.mayBeBilled = true
            cancellation.feeWithoutWork = fee.map { MoneyText.exact($0.money) }
            cancellation.terms = "work"
        } else if let fee {
            cancellation.fee = MoneyText.exact(fee.money)
            cancellation.terms = "accepted"
        }
        return cancellation
    }

    @Sendable private func showCancellation(_ call: PageCall) async throws -> PageReply {
        let found = try await find(call)
        let request = found.request
        if request.status == .cancelled || request.status == .noAssociate { return .redirect(request.id.page) }
        return .page("helpers-cancel", try await cancellation(of: found), title: tr("Cancel the request"))
    }

    @Sendable private func cancel(_ call: PageCall) async throws -> PageReply {
        let found = try await find(call)
        let user = try call.user()
        let request = found.request
        // The cost may have risen since the page was shown.
        if let terms = try await cancellation(of: found).terms, call.form.text("fee") != terms {
            throw call.form.rejecting(
                call.form.text("fee") == nil
                    ? tr("Cancelling is no longer free. Nothing was cancelled")
                    : tr("The cost of cancelling has changed. Nothing was cancelled")
            )
        }
        do {
            return try await call.submit(Endpoint.cancelDispatchRequest.with(request.id)) { key in
                try await platform.dispatchRequests.cancel(
                    request.id,
                    by: user,
                    once: key,
                    answer: DispatchRequestSchemas.cancelled
                )
            } then: { _ in
                request.id.page
            }
        } catch let error as DomainError where error.matches(.illegalTransition) {
            let lead = tr("The work has started, or the request has ended. Nothing was changed.")
            let links = [ResultView.Link(request.id.page, tr("See the current status"))]
            return ResultView(.off, tr("It is too late to cancel"), lead, links).page(status: .conflict)
        }
    }
}

extension DispatchRow {
    init(_ request: DispatchRequest, now: Instant) {
        self.init(href: request.id.page, name: request.terms.serviceName)
        time = Moment(request.details.startsAt ?? request.createdAt, now: now)
        let (text, tone) =
            switch request.status {
            case _ where request.assignment?.isAccepted == true: (tr("Helper found"), "good")
            case .scheduled: (tr("Booked"), "wait")
            case .searching: (tr("Searching"), "wait")
            case .matched: (tr("Helper found"), "good")
            case .noAssociate: (tr("No helper was available"), "warn")
            case .cancelled: (tr("Cancelled"), "")
            }
        state = text
        self.tone = tone
    }
}
