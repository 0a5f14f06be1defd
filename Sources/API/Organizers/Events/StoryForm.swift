import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The form for an event's story, suggested amounts, thank-you text and short URL.
enum StoryForm {
    static let amountNames = (1...EventDetails.suggestedAmountsLimit).map { "amount\($0)" }

    /// Returns the event's details with the form's changes.
    static func read(_ form: inout Form, _ event: Event) -> EventDetails {
        var details = event.details
        if form.isChanged("story") {
            details.story = form.optional("story", "Story", .text(EventDetails.storyCharacters, lines: true))
        }
        if form.isChanged("thankYou") {
            let rule = TextRule.text(EventDetails.thankYouCharacters, lines: true)
            details.thankYou = form.optional("thankYou", "Thank-you text", rule)
        }
        // People paste the whole link.
        let typed = form.text("slug").map { $0.split(separator: "/c/").last.map { String($0) } ?? $0 }
        details.slug = typed.map(EventSlug.normalized)
        if let slug = details.slug, !EventSlug.isValid(slug) {
            form.refuse("slug", "Short link", "Please use 3 to 60 characters: the letters a to z, digits and hyphens.")
        }
        details.suggestedAmounts = []
        for (index, name) in amountNames.enumerated() {
            let kept = event.details.suggestedAmounts.first {
                form.text(name) == MoneyText.plain(Money($0, event.currency))
            }
            guard let amount = kept ?? form.amount(name, "Amount \(index + 1)", in: event.currency) else { continue }
            if details.suggestedAmounts.contains(amount) {
                form.refuse(name, "Amount \(index + 1)", "This amount is already in the list.")
            }
            details.suggestedAmounts.append(amount)
        }
        return details
    }

    static func suggest(_ event: Event, in form: inout Form) {
        form.suggest(event.details.story, for: "story")
        form.suggest(event.details.thankYou, for: "thankYou")
        form.suggest(event.details.slug, for: "slug")
        form.describe("thankYou", label: "Thank-you text")
        form.describe("slug", label: "Short link")
        for (name, amount) in zip(amountNames, event.details.suggestedAmounts) {
            form.suggest(MoneyText.plain(Money(amount, event.currency)), for: name)
        }
    }
}
