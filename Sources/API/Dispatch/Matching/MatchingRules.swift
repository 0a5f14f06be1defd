package import APIRequestHandling
import DomainDispatch

/// The validation rules for services, engagements and requests, which routes and pages share.
package enum MatchingRules {
    package static let name = TextRule.text(MatchingLimits.nameCharacters)
    package static let skill = TextRule.text(MatchingLimits.skillCharacters)
    package static let skills = ListRule.list(of: skill, MatchingLimits.skills, unit: "skills")
    package static let zoneNames = ListRule.list(of: name, MatchingLimits.zones, unit: "zones")
    package static let address = TextRule.text(MatchingLimits.addressCharacters, lines: true)
    package static let note = TextRule.text(MatchingLimits.noteCharacters, lines: true)
    package static let promoCode = BytesRule.bytes(1...64, example: "WELCOME")
    package static let fee = IntegerRule(range: BillPrices.fees, unit: "minor units")
    package static let basisPoints = CountRule(BillPrices.basisPoints, unit: "basis points", example: 810)
    package static let minutes = CountRule(BillPrices.minutes, unit: "minutes", example: 30)
    package static let maximumMinutes = CountRule(1...BillPrices.minutes.upperBound, unit: "minutes", example: 480)
    package static let meters = CountRule(MatchingLimits.meters, unit: "meters", example: 10_000)
    package static let searchSeconds = CountRule(MatchingLimits.searchSeconds, unit: "seconds", example: 600)
    package static let offerSeconds = CountRule(MatchingLimits.offerSeconds, unit: "seconds", example: 45)
    package static let graceSeconds = CountRule(MatchingLimits.graceSeconds, unit: "seconds", example: 300)
}
