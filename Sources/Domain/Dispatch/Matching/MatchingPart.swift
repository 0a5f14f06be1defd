package import DomainConfiguration
import DomainCore

/// What services, associates, requests and offers contribute to ``DispatchCapability``.
enum MatchingPart {
    static func register(in registry: inout ServiceRegistry) {
        let matcher = Matcher(registry)
        let context = DispatchContext(registry)
        registry.add(DispatchServices(matcher))
        registry.add(Associates(matcher, context))
        registry.add(DispatchBoards(context))
        registry.add(Assignments(context))
        registry.add(DispatchOffers(matcher, context))
        registry.add(
            DispatchRequests(matcher, context),
            jobHandlers: [DispatchRequest.timerHandler(context), matcher.handler]
        )
    }

    static func verificationRules() -> [any VerificationRule] { [MatchingChecks()] }

    static let requestSubjects =
        [RequestSubject.Kind.dispatchRequest, .changedDispatchRequest].map { kind in
            RequestSubjectRule(kind, named: "dispatch request", record: DispatchRequest.self) { id, _ in
                MatchingKeys.request(id)
            }
        } + [
            RequestSubjectRule(.dispatchService, named: "service", record: DispatchService.self) { id, _ in
                MatchingKeys.service(id)
            }
        ]

    static let settings: [any AnySetting] = [Setting.dispatchCommission, Setting.dispatchDebtLimit]
}

extension RequestSubject.Kind {
    static let dispatchRequest = RequestSubject.Kind(210)
    static let changedDispatchRequest = RequestSubject.Kind(211, isPreexisting: true)
    static let dispatchService = RequestSubject.Kind(212)
}

extension Setting where Value == Int {
    package static let dispatchCommission = Setting(
        "dispatch.commissionBasisPoints",
        default: 1_500,
        in: 0...10_000,
        summary:
            "The platform's share of an order, in hundredths of a percent. A request keeps the share it began with."
    )

    /// Above this limit, a manager cannot assign work to the associate either.
    package static let dispatchDebtLimit = Setting(
        "dispatch.debtLimit",
        default: 10_000,
        in: 0...1_000_000_000_000_000,
        summary: "An associate who owes more than this many minor units of any currency gets no offers."
    )
}
