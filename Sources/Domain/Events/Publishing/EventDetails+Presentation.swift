import DomainCore

extension EventDetails {
    package static let storyCharacters = 1...10_000
    package static let thankYouCharacters = 1...1_000
    package static let suggestedAmountsLimit = 6

    func validatePresentation(_ faults: inout ValidationErrorCollector) {
        if let story { faults.check("/story", story, characters: Self.storyCharacters, lines: true) }
        if let story, story.utf8.count > 4 * Self.storyCharacters.upperBound {
            faults.add("/story", "too-long", "must have at most \(4 * Self.storyCharacters.upperBound) bytes")
        }
        if let thankYou { faults.check("/thankYou", thankYou, characters: Self.thankYouCharacters, lines: true) }
        if let slug, !EventSlug.isValid(slug) {
            faults.add("/slug", "invalid", "must have 3 to 60 characters: the letters a to z, digits and hyphens")
        }
        if suggestedAmounts.count > Self.suggestedAmountsLimit || Set(suggestedAmounts).count < suggestedAmounts.count
            || !suggestedAmounts.allSatisfy((1...Money.greatestAmount).contains)
        {
            let rule = "must be up to \(Self.suggestedAmountsLimit) different positive amounts"
            faults.add("/suggestedAmounts", "invalid", rule)
        }
    }
}
