import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The input of a request that creates or updates an event: its details, and the currency that a request has named with
/// the goal.
struct EventInput: Sendable {
    var details: EventDetails
    var goalCurrency: Currency?

    private static let zone = BytesRule.bytes(1...100, example: "Europe/Berlin")
    private static let amounts = ListRule.list(
        of: IntegerRule.amount,
        0...EventDetails.suggestedAmountsLimit,
        unit: "amounts"
    )
    private static let thanks = TextRule.text(EventDetails.thankYouCharacters, lines: true)
    private static let aboutStory = """
        Markdown: paragraphs, headings, emphasis, lists, quotations and links. HTML is shown as text.
        """
    private static let aboutSlug =
        "Normalized to lowercase words and hyphens. It must be free. Former slugs keep working."

    static let fields = InputFields<Self> {
        InputField(required: "name", \.details.name, .text(1...200, bytes: 0...4_000))
        InputField("description", \.details.description, .text(0...5_000, lines: true, bytes: 0...20_000))
        InputField("goal", \.goal, GoalRule(), "An integer of minor units, or a money object in the event's currency.")
        InputField("startsAt", \.details.starts, .time)
        InputField("endsAt", \.details.ends, .time, "Must not be before `startsAt`.")
        InputField("timeZone", \.details.timeZone, zone, "An IANA time zone name.")
        InputField("location", \.details.location, .text(1...500, bytes: 1...2_000))
        InputField("capacity", \.details.capacity, IntegerRule.integer(1...EventDetails.greatestCapacity))
        InputField("story", \.details.story, .text(EventDetails.storyCharacters, lines: true), aboutStory)
        InputField("slug", \.details.slug, .text(EventSlug.length), aboutSlug).normalized(EventSlug.normalized)
        InputField("suggestedAmounts", \.suggestedAmounts, amounts, "The amounts that the donation form offers.")
        // The text is not secret: the API returns it to everybody who can read the event.
        InputField("thankYou", \.details.thankYou, thanks, "Shown to donors after their gift.")
    }

    private var goal: EventSchemas.Goal? {
        get { details.goal.map { EventSchemas.Goal(amount: $0, currency: goalCurrency) } }
        set {
            details.goal = newValue?.amount
            goalCurrency = newValue?.currency
        }
    }

    private var suggestedAmounts: [Int64]? {
        get { details.suggestedAmounts }
        set { details.suggestedAmounts = newValue ?? [] }
    }
}
