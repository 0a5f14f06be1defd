import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The parsed form for creating or editing an event.
struct EventForm: Sendable {
    let currency: Currency
    let organization: OrganizationID?
    let details: EventDetails

    /// - Parameter known: The event being edited. A field that still has its prefilled text keeps the stored value,
    ///   which the text may not express exactly.
    static func read(_ form: inout Form, known: Event? = nil) -> Self {
        let currency = known?.currency ?? form.required("currency", "Currency", .currency)
        var details = known?.details ?? EventDetails(name: "")
        if known == nil || form.isChanged("name") {
            details.name = form.required("name", "Name", .text(1...200))
        }
        if form.isChanged("description") {
            details.description = form.optional("description", "Description", .text(1...5_000, lines: true))
        }
        if form.isChanged("location") {
            details.location = form.optional("location", "Location", .text(1...500))
        }
        readTimes(&form, &details)
        // An amount cannot be judged without its currency.
        if !form.faults.contains(where: { $0.name == "currency" }), form.isChanged("goal") {
            details.goal = form.amount("goal", "Goal", in: currency)
        }
        details.capacity = form.number("capacity", "Capacity", 1...EventDetails.greatestCapacity)
        return Self(currency: currency, organization: form.optional("organization", "For", .id()), details: details)
    }

    private static func readTimes(_ form: inout Form, _ details: inout EventDetails) {
        let old = details
        let typed = form.text("timeZone").map { LocalTime.zoneName($0) ?? $0 }
        let zone = typed ?? "UTC"
        guard zone == old.timeZone || LocalTime.hasZone(zone) else {
            form.refuse("timeZone", "Time zone", "Please enter a time zone such as Europe/Berlin or America/New_York.")
            _ = (form.time("startsAt", "Begins", in: "UTC"), form.time("endsAt", "Ends", in: "UTC"))
            return
        }
        let isSameZone = zone == old.timeZone ?? "UTC"
        details.starts = form.time("startsAt", "Begins", in: zone, keeping: isSameZone ? old.starts : nil)
        details.ends = form.time("endsAt", "Ends", in: zone, keeping: isSameZone ? old.ends : nil)
        if let starts = details.starts, let ends = details.ends, ends < starts {
            // In the hour that repeats when daylight saving ends, 2.15 can follow 2.45.
            details.ends = form.text("endsAt").flatMap { LocalTime.occurrences($0, in: zone).last { $0 >= starts } }
            if details.ends == nil { form.refuse("endsAt", "Ends", "The end must be after the start.") }
        }
        // The script fills in the browser's zone, which means nothing to an event without times.
        let hasTimes = details.starts != nil || details.ends != nil
        if !isSameZone, hasTimes || old.timeZone != nil { details.timeZone = hasTimes ? zone : typed }
        if hasTimes, old.starts == nil, old.ends == nil { details.timeZone = zone }
    }

    /// Prefills a form with an event's current values.
    static func suggest(_ event: Event, in form: inout Form) {
        let details = event.details
        form.suggest(details.name, for: "name")
        form.suggest(details.description, for: "description")
        form.suggest(details.location, for: "location")
        // Times without a zone are in UTC. An empty field would be filled with the browser's zone, and move them.
        let hasTimes = details.starts != nil || details.ends != nil
        form.suggest(details.timeZone ?? (hasTimes ? "UTC" : nil), for: "timeZone")
        form.suggest(LocalTime.text(details.starts, in: details.timeZone), for: "startsAt")
        form.suggest(LocalTime.text(details.ends, in: details.timeZone), for: "endsAt")
        form.suggest(details.goal.map { MoneyText.plain(Money($0, event.currency)) }, for: "goal")
        form.suggest(details.capacity.map { "\($0)" }, for: "capacity")
        form.describe("startsAt", label: "Begins")
        form.describe("endsAt", label: "Ends")
        form.couple(["timeZone", "startsAt", "endsAt"])
    }

    /// The form's values as JSON, for the idempotency fingerprint.
    var json: JSONInput {
        let texts: [(String, String?)] = [
            ("name", details.name), ("currency", currency.code), ("organizationId", organization?.description),
            ("description", details.description), ("location", details.location), ("timeZone", details.timeZone),
            ("startsAt", details.starts?.description), ("endsAt", details.ends?.description),
            ("goal", details.goal.map { "\($0)" }), ("capacity", details.capacity.map { "\($0)" }),
        ]
        return .object(texts.compactMap { name, text in text.map { .init(name: name, value: .string($0)) } })
    }
}
