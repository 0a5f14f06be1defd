import DomainCore

extension DispatchService.Details {
    @inline(never) func check() throws {
        var errors = ValidationErrorCollector()
        errors.check("/name", name, characters: MatchingLimits.nameCharacters)
        errors.check("/zones", count: zones.count, in: MatchingLimits.zones)
        for (index, zone) in zones.enumerated() {
            errors.check("/zones/\(index)/name", zone.name, characters: MatchingLimits.nameCharacters)
            errors.check("/zones/\(index)/radiusMeters", number: zone.radiusMeters, in: MatchingLimits.meters)
            errors.check("/zones/\(index)/surcharge", number: zone.surcharge, in: BillPrices.fees)
        }
        errors.check(skills: skills)
        errors.check("/baseFee", number: terms.baseFee, in: BillPrices.fees)
        errors.check("/minuteFee", number: terms.minuteFee, in: BillPrices.fees)
        errors.check("/cancelFee", number: terms.cancelFee, in: BillPrices.fees)
        errors.check("/taxBasisPoints", number: terms.taxBasisPoints, in: BillPrices.basisPoints)
        errors.check("/minimumMinutes", number: terms.minimumMinutes, in: BillPrices.minutes)
        errors.check("/maximumMinutes", number: terms.maximumMinutes, in: 1...BillPrices.minutes.upperBound)
        if terms.minimumMinutes > terms.maximumMinutes {
            errors.add("/minimumMinutes", "out-of-range", "must not be more than maximumMinutes")
        }
        errors.check("/searchMeters", number: terms.searchMeters, in: MatchingLimits.meters)
        errors.check("/searchSeconds", number: terms.searchSeconds, in: MatchingLimits.searchSeconds)
        errors.check("/offerSeconds", number: terms.offerSeconds, in: MatchingLimits.offerSeconds)
        errors.check("/freeCancelSeconds", number: terms.freeCancelSeconds, in: MatchingLimits.graceSeconds)
        errors.check("/noShowSeconds", number: terms.noShowSeconds, in: MatchingLimits.graceSeconds)
        errors.check("/paymentSeconds", number: terms.paymentSeconds, in: MatchingLimits.graceSeconds)
        try errors.finish()
    }
}

extension Engagement {
    @inline(never) static func check(skills: [String], zones: [String]?) throws {
        var errors = ValidationErrorCollector()
        errors.check(skills: skills)
        if let zones { errors.check("/zones", count: zones.count, in: MatchingLimits.zones) }
        for (index, zone) in (zones ?? []).enumerated() {
            errors.check("/zones/\(index)", zone, characters: MatchingLimits.nameCharacters)
        }
        try errors.finish()
    }
}

extension RequestDetails {
    /// A start that has just passed means now: forms have no seconds, and clocks differ.
    private static let startTolerance = Duration.minutes(5)

    @inline(never) func check(at now: Instant) throws {
        var errors = ValidationErrorCollector()
        if place == nil { errors.add("/place", "invalid", "is required") }
        if let address { errors.check("/address", address, characters: MatchingLimits.addressCharacters, lines: true) }
        if let ahead = startsAt?.duration(since: now) {
            if ahead + Self.startTolerance < .zero {
                errors.add("/startsAt", "out-of-range", "must not be in the past")
            } else if ahead > .days(MatchingLimits.daysAhead) {
                errors.add("/startsAt", "out-of-range", "must be at most \(MatchingLimits.daysAhead) days ahead")
            }
        }
        if let minutes { errors.check("/minutes", number: minutes, in: BillPrices.minutes) }
        errors.check(skills: skills)
        if let recipient { errors.check("/recipient", recipient, characters: MatchingLimits.nameCharacters) }
        if let callerName {
            errors.check("/callerName", callerName, characters: MatchingLimits.nameCharacters)
            // Otherwise a manager who is also an associate could turn a code's budget into earnings alone.
            if promoCode != nil { errors.add("/promoCode", "invalid", "cannot be used for a caller") }
        }
        if let note { errors.check("/note", note, characters: MatchingLimits.noteCharacters, lines: true) }
        try errors.finish()
    }
}

extension ValidationErrorCollector {
    fileprivate mutating func check<N: BinaryInteger>(_ pointer: String, number: N, in range: ClosedRange<N>) {
        if range.contains(number) { return }
        add(pointer, "out-of-range", "must be from \(range.lowerBound) to \(range.upperBound)")
    }

    fileprivate mutating func check(_ pointer: String, count: Int, in range: ClosedRange<Int>) {
        if range.contains(count) { return }
        add(pointer, "out-of-range", "must have \(range.lowerBound) to \(range.upperBound) elements")
    }

    fileprivate mutating func check(skills: [String]) {
        check("/skills", count: skills.count, in: MatchingLimits.skills)
        for (index, skill) in skills.enumerated() {
            check("/skills/\(index)", skill, characters: MatchingLimits.skillCharacters)
        }
    }
}
