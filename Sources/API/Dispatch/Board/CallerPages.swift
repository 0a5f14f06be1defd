import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import DomainPositions
import KVStore

/// Enters the request of a client who has no account, and erases their details.
struct CallerPages: DispatchPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                DispatchDesk.List.requests.pattern + "/new",
                for: .users,
                performing: [.createDispatchRequest],
                show: show,
                send: create
            ),
            PageRoute(
                AssigningPages.pattern + "/erase",
                for: .users,
                performing: [.delete("/v1/dispatch/requests/{request}/caller")],
                show: showErasure,
                send: erase
            ),
        ]
    }

    static func path(_ organization: OrganizationID) -> String {
        DispatchDesk.List.requests.path(organization) + "/new"
    }

    static func erasurePath(_ request: DispatchRequestID, _ organization: OrganizationID) -> String {
        "\(DispatchDesk.List.requests.path(organization))/\(request)/erase"
    }

    private struct View: Sendable {
        let services: [KeyedOption]
        let fields: [LabelledField]
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.board, call, platform)
        var form = call.form
        form.suggest("now", for: "when")
        form.suggest("60", for: "minutes")
        let view = View(
            services: try await desk.visibleServices(platform).filter { !$0.details.isPaused }.map { service in
                let label = "\(service.details.name), \(DispatchText.price(service.details.terms))"
                return KeyedOption("\(service.id)", label, chosen: form.text("serviceId"))
            },
            fields: [
                LabelledField("callerName", "Caller’s name", hint: "The invoice names them as the buyer", in: form),
                LabelledField(
                    "contactPhone",
                    "Phone number (optional)",
                    hint: "The helper sees it while the order runs, and managers until they erase it",
                    mode: "tel",
                    in: form
                ),
                LabelledField(
                    "place",
                    "Location",
                    hint: "Coordinates such as 47.3769, 8.5417, or a link from a map",
                    in: form
                ),
                LabelledField("address", "Address (optional)", hint: "Street, floor, the name on the bell", in: form),
                LabelledField("minutes", "Expected minutes", mode: "numeric", in: form),
                LabelledField("skills", "Required skills (optional)", hint: "Separate them with commas", in: form),
            ]
        )
        return .page("dispatch-caller", view, title: "Request for a caller", form: form)
    }

    @Sendable private func create(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.requests, call, platform)
        let user = try call.user()
        let service = try call.read { $0.required("serviceId", "Service", IdentifierRule<DispatchServiceID>()) }
        _ = try await platform.dispatchServices.service(service, in: desk.organization)
        let details = try call.read { form -> RequestDetails? in
            let name = form.required("callerName", "Caller’s name", MatchingRules.name)
            var details = AskPages.details(&form, now: now)
            details?.callerName = name
            return details
        }
        guard let details else { return .redirect(Self.path(desk.organization)) }
        do {
            return try await call.submit(.createDispatchRequest) { key in
                try await platform.dispatchRequests.create(
                    details,
                    service: service,
                    by: user,
                    once: key,
                    answer: DispatchRequestSchemas.created
                )
            } then: {
                "\(desk.path)/\(try $0.made(DispatchRequestID.self))"
            }
        } catch let error as DomainError where error.matches(.outsideZones) {
            throw call.form.rejecting("place", "Location", "This location is outside the service’s zones.")
        } catch let error as DomainError where error.matches(.servicePaused) {
            throw call.form.rejecting("This service is paused. Resume it on the board first")
        } catch let error as DomainError where error.matches(.unknownService) {
            throw call.form.rejecting("This service takes no requests until an admin of the site allows it")
        }
    }

    // MARK: Erasure

    private struct Erasure: Sendable {
        let name: String
        let isOpen: Bool
        let back: String
    }

    @Sendable private func showErasure(_ call: PageCall) async throws -> PageReply {
        let request = try await DispatchDesk.request(call, platform)
        guard let name = request.details.callerName else { return .redirect(request.deskPage) }
        let view = Erasure(name: name, isOpen: request.isOpen, back: request.deskPage)
        return .page("dispatch-caller-erasure", view, title: "Erase the caller’s details")
    }

    @Sendable private func erase(_ call: PageCall) async throws -> PageReply {
        let request = try await DispatchDesk.request(call, platform)
        let user = try call.user()
        do {
            try await call.repeating { try await platform.dispatchRequests.eraseCaller(of: request.id, by: user) }
        } catch let error as DomainError where error.matches(.openOrders) {
            throw call.form.rejecting("The order must first be paid, waived or cancelled")
        }
        return .redirect(request.deskPage)
    }
}
