package import APIKit
package import APIPlatform

/// Request and response schemas for events.
package enum EventSchemas {
    package static let event = ResponseSchema<RecordResponse<Event>>(
        "Event",
        [
            .id("id") { $0.record.id }, .text("name") { $0.record.details.name },
            .choice("status", ["open", "closed", "cancelled"]) { $0.record.status.name },
            .currency("currency") { $0.record.currency }, .id("ownerId") { $0.record.owner },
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
            .member("hidden", .flag, .orAbsent, "True if an admin has hidden the event.") {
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
                "Absent for the caller's own events."
            )
            var details = EventDetails(name: body.required("name", .text(1...200, bytes: nameBytes)))
            let change = EventChange.optionalMembers(of: &body)
            if case .set(let goal) = change.goal {
                body.check(
                    goal.currency == nil || goal.currency == currency,
                    at: "goal",
                    "currency",
                    code: "currency-mismatch",
                    "must be the event's currency, \(currency)"
                )
            }
            change.apply(to: &details)
            var draft = Self(currency: currency, organization: organization, details: details)
            draft.isDraft = body.optional("draft", .flag, or: false, "Whether the event stays unpublished.")
            return draft
        }
    }

    fileprivate static let nameBytes = 0...4_000
}

/// An update to an event. Absent members are unchanged, and `null` removes a member.
struct EventChange: Sendable {
    let name: String?
    let description: Change<String>
    let goal: Change<EventSchemas.Goal>
    let starts: Change<Instant>
    let ends: Change<Instant>
    let timeZone: Change<String>
    let location: Change<String>
    let capacity: Change<Int64>
    let story: Change<String>
    let slug: Change<String>
    let suggestedAmounts: Change<[Int64]>
    let thankYou: Change<String>

    private static let capacities: ClosedRange<Int64> = 1...EventDetails.greatestCapacity

    @Sendable static func read(_ body: inout Body) -> Self {
        let name = body.change("name", .text(1...200, bytes: EventSchemas.nameBytes))
        return optionalMembers(of: &body, name: name)
    }

    fileprivate static func optionalMembers(of body: inout Body, name: String? = nil) -> Self {
        Self(
            name: name,
            description: body.removableChange("description", .text(0...5_000, lines: true, bytes: 0...20_000)),
            goal: body.removableChange(
                "goal",
                .goal,
                "An integer of minor units, or a money object in the event's currency."
            ),
            starts: body.removableChange("startsAt", .time),
            ends: body.removableChange("endsAt", .time, "Must not be before `startsAt`."),
            timeZone: body.removableChange(
                "timeZone",
                .bytes(1...100, example: "Europe/Berlin"),
                "An IANA time zone name."
            ),
            location: body.removableChange("location", .text(1...500, bytes: 1...2_000)),
            capacity: body.removableChange("capacity", .integer(capacities)),
            story: body.removableChange(
                "story",
                .text(EventDetails.storyCharacters, lines: true),
                "Markdown: paragraphs, headings, emphasis, lists, quotations and links. HTML is shown as text."
            ),
            slug: body.removableChange(
                "slug",
                .text(EventSlug.length),
                "Normalized to lowercase words and hyphens. It must be free. Former slugs keep working."
            ),
            suggestedAmounts: body.removableChange(
                "suggestedAmounts",
                .list(of: IntegerRule.amount, 0...EventDetails.suggestedAmountsLimit, unit: "amounts"),
                "The amounts that the donation form offers."
            ),
            thankYou: body.removableChange(
                "thankYou",
                .text(EventDetails.thankYouCharacters, lines: true),
                "Shown to donors after their gift."
            )
        )
    }

    /// - Throws: 422 if the goal's currency differs from the event's.
    func apply(to event: Event) throws(Problem) -> EventDetails {
        if case .set(let goal) = goal, let currency = goal.currency, currency != event.currency {
            throw .invalid([
                Problem.ValidationError(
                    place: .pointer("/goal/currency"),
                    code: "currency-mismatch",
                    detail: "must be the event's currency, \(event.currency)"
                )
            ])
        }
        var details = event.details
        apply(to: &details)
        return details
    }

    fileprivate func apply(to details: inout EventDetails) {
        if let name { details.name = name }
        description.apply(to: &details.description)
        goal.map(\.amount).apply(to: &details.goal)
        starts.apply(to: &details.starts)
        ends.apply(to: &details.ends)
        timeZone.apply(to: &details.timeZone)
        location.apply(to: &details.location)
        capacity.apply(to: &details.capacity)
        story.apply(to: &details.story)
        slug.map(EventSlug.normalized).apply(to: &details.slug)
        thankYou.apply(to: &details.thankYou)
        var amounts: [Int64]? = details.suggestedAmounts
        suggestedAmounts.apply(to: &amounts)
        details.suggestedAmounts = amounts ?? []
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

extension Rule where Self == GoalRule { static var goal: Self { Self() } }
