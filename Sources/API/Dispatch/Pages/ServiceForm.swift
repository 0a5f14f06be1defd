import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import DomainPositions

/// The fields of a service's editor. Zones are numbered rows, followed by a blank one for a new zone.
enum ServiceForm {
    private struct Fee {
        let name: String
        let label: String
        var hint: String?
        let path: any WritableKeyPath<ServiceTerms, Int64> & Sendable
    }

    private struct Number {
        let name: String
        let label: String
        let unit: String
        var digits = 0
        let range: ClosedRange<Int>
        let path: any WritableKeyPath<ServiceTerms, Int> & Sendable
    }

    private static let fees = [
        Fee(name: "baseFee", label: "Base fee", hint: "Charged once per order", path: \.baseFee),
        Fee(name: "minuteFee", label: "Fee per minute", hint: "0.40 equals 24 per hour", path: \.minuteFee),
        Fee(
            name: "cancelFee",
            label: "Cancellation fee",
            hint: "Also charged for a no-show; capped at the estimate",
            path: \.cancelFee
        ),
    ]
    private static let tax = Number(
        name: "taxBasisPoints",
        label: "Tax, in percent",
        unit: "%",
        digits: 2,
        range: BillPrices.basisPoints,
        path: \.taxBasisPoints
    )
    private static let rules = [
        Number(
            name: "minimumMinutes",
            label: "Minimum minutes billed",
            unit: "min",
            range: BillPrices.minutes,
            path: \.minimumMinutes
        ),
        Number(
            name: "maximumMinutes",
            label: "Maximum duration, in minutes",
            unit: "min",
            range: 1...BillPrices.minutes.upperBound,
            path: \.maximumMinutes
        ),
        Number(
            name: "searchMeters",
            label: "Search radius, in kilometres",
            unit: "km",
            digits: 3,
            range: MatchingLimits.meters,
            path: \.searchMeters
        ),
        Number(
            name: "searchSeconds",
            label: "Seconds to find a helper",
            unit: "s",
            range: MatchingLimits.searchSeconds,
            path: \.searchSeconds
        ),
        Number(
            name: "offerSeconds",
            label: "Seconds to accept an offer",
            unit: "s",
            range: MatchingLimits.offerSeconds,
            path: \.offerSeconds
        ),
        Number(
            name: "freeCancelSeconds",
            label: "Seconds of free cancellation",
            unit: "s",
            range: MatchingLimits.graceSeconds,
            path: \.freeCancelSeconds
        ),
        Number(
            name: "noShowSeconds",
            label: "Seconds that a helper waits at the location",
            unit: "s",
            range: MatchingLimits.graceSeconds,
            path: \.noShowSeconds
        ),
        Number(
            name: "paymentSeconds",
            label: "Seconds to pay",
            unit: "s",
            range: MatchingLimits.graceSeconds,
            path: \.paymentSeconds
        ),
    ]

    private static func rows(of zones: [ServiceZone], in form: Form) -> FormRows {
        FormRows(zones.map { ($0.name, $0.name) }, fields: ("zone", "zone"), from: 1, in: form)
    }

    private static func isFilled(_ row: Int, in form: Form) -> Bool {
        ["zone", "centre", "radius", "surcharge"].contains { form.text("\($0)\(row)") != nil }
    }

    // MARK: Display

    struct View: Sendable {
        struct Zone: Sendable {
            let legend: String
            let fields: [LabelledField]
            /// The name of the field for the centre.
            let locate: String
            /// The name of the checkbox that removes the zone; nil for the blank row.
            let remove: String?
            let isRemoved: Bool
        }

        let basics: [LabelledField]
        let prices: [LabelledField]
        let rules: [LabelledField]
        let areRulesOpen: Bool
        let zones: [Zone]

        /// - Parameter sent: The request's form, before the stored values were filled in.
        init(_ form: Form, zones: [ServiceZone], sent: Form) {
            basics = [
                LabelledField("name", "Name", hint: "What people ask for, such as “Carry and lift”", in: form),
                LabelledField("skills", "Skills that helpers need", hint: "Optional, separated by commas", in: form),
                LabelledField("currency", "Currency", hint: "Such as USD or EUR", in: form),
            ]
            prices =
                fees.map { LabelledField($0.name, $0.label, hint: $0.hint, mode: "decimal", in: form) }
                + [LabelledField(tax.name, tax.label, mode: "decimal", in: form)]
            rules = ServiceForm.rules.map { LabelledField($0.name, $0.label, mode: "decimal", in: form) }
            areRulesOpen = rules.contains { $0.error != nil }
            let rows = ServiceForm.rows(of: zones, in: sent)
            let added = rows.others.filter { ServiceForm.isFilled($0, in: form) }
            let blank =
                added.isEmpty && zones.count < MatchingLimits.zones.upperBound ? [rows.others.last ?? rows.next] : []
            self.zones = (rows.stored + added + blank).map { row in
                Zone(
                    legend: rows.stored.contains(row) || zones.isEmpty ? "Zone \(row)" : "Another zone (optional)",
                    fields: [
                        LabelledField("zone\(row)", "Name of the zone", in: form),
                        LabelledField("centre\(row)", "Centre", hint: "Coordinates, or a link from a map", in: form),
                        LabelledField("radius\(row)", "Radius, in kilometres", mode: "decimal", in: form),
                        LabelledField("surcharge\(row)", "Surcharge", hint: "Optional", mode: "decimal", in: form),
                    ],
                    locate: "centre\(row)",
                    remove: rows.stored.contains(row) ? "remove\(row)" : nil,
                    isRemoved: form.isTicked("remove\(row)")
                )
            }
        }
    }

    /// Fills the form with a service's values or, for a new service, with the defaults.
    static func suggest(_ details: DispatchService.Details?, in form: inout Form, for sent: Form) {
        form.suggest(details?.terms.currency.code ?? "USD", for: "currency")
        guard let terms = details?.terms ?? Currency("USD").map({ ServiceTerms(currency: $0) }) else { return }
        let amount = { (value: Int64) in value == 0 ? nil : MoneyText.plain(Money(value, terms.currency)) }
        form.suggest(details?.name, for: "name")
        form.suggest(details?.skills.joined(separator: ", "), for: "skills")
        for fee in fees {
            form.suggest(amount(terms[keyPath: fee.path]), for: fee.name)
            form.describe(fee.name, label: fee.label)
            form.couple(["currency", fee.name])
        }
        for number in [tax] + rules {
            form.suggest(DispatchText.decimal(terms[keyPath: number.path], digits: number.digits), for: number.name)
            form.describe(number.name, label: number.label)
        }
        let zones = details?.zones ?? []
        for (row, zone) in zip(rows(of: zones, in: sent).stored, zones) {
            form.suggest(zone.name, for: "zone\(row)")
            form.suggest(zone.center.description, for: "centre\(row)")
            form.suggest(DispatchText.decimal(zone.radiusMeters, digits: 3), for: "radius\(row)")
            form.suggest(amount(zone.surcharge), for: "surcharge\(row)")
        }
    }

    // MARK: Reading

    static func read(_ form: inout Form, known: [ServiceZone]) -> DispatchService.Details {
        let name = form.required("name", "Name", .text(MatchingLimits.nameCharacters))
        let skills = form.skills("skills", "Skills")
        var terms = ServiceTerms(currency: form.currency("currency"))
        for fee in fees { terms[keyPath: fee.path] = form.fee(fee.name, fee.label, in: terms.currency) ?? 0 }
        for number in [tax] + rules {
            let value = form.decimal(number.name, number.label, number.range, digits: number.digits, unit: number.unit)
            if let value { terms[keyPath: number.path] = value }
        }
        if terms.minimumMinutes > terms.maximumMinutes {
            form.refuse(
                "minimumMinutes",
                rules[0].label,
                "Please enter at most \(terms.maximumMinutes), the maximum duration."
            )
        }
        let numbers = Self.rows(of: known, in: form)
        let rows = (numbers.stored + numbers.others).filter { !form.isTicked("remove\($0)") && isFilled($0, in: form) }
        if rows.isEmpty { form.refuse("zone1", "Zone 1", "A service needs at least one zone.") }
        let zones = rows.compactMap { zone($0, in: terms.currency, &form) }
        return DispatchService.Details(name: name, zones: zones, skills: skills, terms: terms)
    }

    private static func zone(_ row: Int, in currency: Currency, _ form: inout Form) -> ServiceZone? {
        let name = form.required("zone\(row)", "Name of zone \(row)", .text(MatchingLimits.nameCharacters))
        let center = form.place("centre\(row)", "Centre of zone \(row)")
        let label = "Radius of zone \(row)"
        if form.text("radius\(row)") == nil { form.refuse("radius\(row)", label, "Please fill this in.") }
        let radius = form.decimal("radius\(row)", label, MatchingLimits.meters, digits: 3, unit: "km")
        let surcharge = form.fee("surcharge\(row)", "Surcharge of zone \(row)", in: currency) ?? 0
        guard let center, let radius else { return nil }
        return ServiceZone(name: name, center: center, radiusMeters: radius, surcharge: surcharge)
    }
}
