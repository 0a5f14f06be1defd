import APIPageFramework
package import APIRequestHandling
package import APISiteServices

/// Request and response schemas for events.
package enum EventSchemas {
    package static let event = ResponseSchema<RecordResponse<Event>>(
        "Event",
        [
            .id("id") { $0.record.id },
            .text("name") { $0.record.details.name },
            .choice("status", ["open", "closed", "cancelled"]) { $0.record.status.name },
            .currency("currency") { $0.record.currency },
            .id("ownerId") { $0.record.owner },
            .id("organizationId", .orAbsent) { $0.record.organization },
            .text("description", .orAbsent) { $0.record.details.description },
            .money("goal", .orAbsent) { response in
                response.record.details.goal.map { Money($0, response.record.currency) }
            },
            .time("startsAt", .orAbsent) { $0.record.details.starts },
            .time("endsAt", .orAbsent) { $0.record.details.ends },
            .text("timeZone", .orAbsent) { $0.record.details.timeZone },
            .text("location", .orAbsent) { $0.record.details.location },
            .integer("capacity", .orAbsent) { $0.record.details.capacity },
            .member("hidden", .flag, .orAbsent, "True if an admin has hidden the event or its organization.") {
                $0.record.isHiddenByAdmin ? true : nil
            },
            .member("draft", .flag, .orAbsent, "True until the event is published.") { $0.record.isDraft ? true : nil },
            .text("story", .orAbsent, "Markdown.") { $0.record.details.story },
            .text("slug", .orAbsent, "The event's page is also at `/c/{slug}`.") { $0.record.details.slug },
            .member("suggestedAmounts", .list(of: .integer), .orAbsent, "Minor units.") { response -> [Int64]? in
                response.record.details.suggestedAmounts.isEmpty ? nil : response.record.details.suggestedAmounts
            },
            .text("thankYou", .orAbsent) { $0.record.details.thankYou },
            .text("pictureUrl", .orAbsent) { response in
                response.record.picture.map { _ in "/v1/events/\(response.record.id)/picture" }
            },
            .time("createdAt", .orAbsent, "Absent in the response to the creating request.") {
                $0.record.made ?? $0.version?.instant
            },
        ]
    )

    private static let dependentsOfOneKind = ResponseSchema<Dependent>(
        "EventDependentsOfOneKind",
        [
            .text("kind") { $0.kind },
            .integer("count") { Int64($0.count) },
            .integer("amount", .orAbsent, "Their sum, in minor units of the event's currency.") { $0.amount },
            .text("consequence", "What happens to them, in English.") { $0.consequence },
        ]
    )

    static let dependents = ResponseSchema<[Dependent]>(
        "EventDependents",
        [.member("items", .list(of: dependentsOfOneKind)) { $0 }]
    )

    // MARK: Bodies

    /// A fundraising goal. The currency is optional, but must be the event's.
    struct Goal: Sendable {
        let amount: Int64
        let currency: Currency?
    }

    package struct Draft: Sendable {
        package let currency: Currency
        package let organization: OrganizationID?
        package let details: EventDetails
        package var isDraft = false

        package init(currency: Currency, organization: OrganizationID?, details: EventDetails) {
            self.currency = currency
            self.organization = organization
            self.details = details
        }

        @Sendable package static func read(_ body: inout Body) -> Self {
            let currency = body.required("currency", .currency, "The currency of donations. Cannot be changed.")
            let organization = body.optional(
                "organizationId",
                .id(OrganizationID.self),
                "Defaults to the site's charity, or else to a personal event."
            )
            let input = EventInput.fields.read(&body).applied(to: EventInput(details: EventDetails(name: "")))
            body.check(
                input.goalCurrency ?? currency == currency,
                at: "goal",
                "currency",
                code: "currency-mismatch",
                "must be the event's currency, \(currency)"
            )
            var draft = Self(currency: currency, organization: organization, details: input.details)
            draft.isDraft = body.optional("draft", .flag, or: false, "Whether the event stays unpublished.")
            return draft
        }
    }
}

extension Currency {
    /// Checks the currency that a request has named with one of an event's amounts.
    ///
    /// - Throws: 422 if it is another one.
    package func require(_ named: Currency?, at pointer: String) throws(Problem) {
        guard named ?? self != self else { return }
        let detail = "must be the event's currency, \(self)"
        throw .invalid([Problem.ValidationError(place: .pointer(pointer), code: "currency-mismatch", detail: detail)])
    }
}

// MARK: Rules

struct GoalRule: Rule {
    private static let amounts: ClosedRange<Int64> = 1...Money.greatestAmount

    var schema: Schema {
        .oneOf([
            .integer(Self.amounts),
            .object(
                [
                    .init(name: "amount", schema: .integer(Self.amounts), isRequired: true),
                    .init(name: "currency", schema: .currency, isRequired: true),
                ],
                isClosed: true
            ),
        ])
    }
    var example: JSONInput { .integer(500_000) }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> EventSchemas.Goal? {
        let goal: EventSchemas.Goal?
        switch input {
        case .integer(let amount): goal = EventSchemas.Goal(amount: amount, currency: nil)
        case .object:
            goal = Body.read(input, &errors) { body in
                EventSchemas.Goal(
                    amount: body.required("amount", .integer(Int64.min...Int64.max)),
                    currency: body.required("currency", .currency)
                )
            }
        default:
            errors.add("must be a money object or an integer of minor units")
            goal = nil
        }
        guard let goal else { return nil }
        guard Self.amounts.contains(goal.amount) else {
            errors.add("must be from 1 to \(Money.greatestAmount) minor units", code: "out-of-range")
            return nil
        }
        return goal
    }
}
