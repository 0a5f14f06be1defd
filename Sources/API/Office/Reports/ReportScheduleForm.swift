import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainReports

/// The fields of the template `report-schedule-editor`.
enum ReportScheduleForm {
    private static let startLabel = "First report"
    private static let recipientPrefix = "to-"

    /// Returns the name of a recipient's checkbox.
    static func field(_ user: UserID) -> String { recipientPrefix + user.description }

    /// - Parameter current: The source to keep if none is chosen.
    static func read(
        _ form: inout Form,
        keeping current: ReportSource?,
        defaultZone: NamedTimeZone
    ) -> ReportSchedules.Draft {
        let kept = form.text("report") == nil ? current : nil
        let source = kept ?? form.required("report", "Report", ReportReferenceRule())
        let period = form.required("period", "Each report covers", .choice(ReportPeriod.self))
        let format = form.required("format", "Format", .choice(ReportFormat.self))
        let start = form.text("start").flatMap { LocalDateTime($0) }
        if start == nil { form.refuse("start", startLabel, "Please use the format 2027-06-12 08:00.") }
        let zone = form.reportZone(or: defaultZone)
        var draft = ReportSchedules.Draft(
            source,
            format,
            start: start ?? LocalDateTime(minutesSince1970: 0),
            timeZone: zone.name,
            recurrence: RecurrencePicker.read(&form, start: start, zone: zone)?.description,
            period: period
        )
        draft.recipients = form.names(like: recipientPrefix + "*").compactMap {
            UserID(String($0.dropFirst(recipientPrefix.count)))
        }
        return draft
    }

    static func suggest(_ schedule: ReportSchedule, in form: inout Form) {
        form.suggest(schedule.source.reference, for: "report")
        form.suggest(schedule.format.name, for: "format")
        form.suggest(schedule.period.name, for: "period")
        form.suggest(schedule.start.description, for: "start")
        form.suggest(schedule.timeZone, for: "timeZone")
        form.describe("start", label: startLabel)
        for user in schedule.recipients { form.suggest("yes", for: field(user)) }
        guard let series = try? schedule.series() else { return }
        RecurrencePicker.suggest(series.rule, start: series.start, zone: series.zone, in: &form)
    }

    /// Returns whether the form changes the dates. If not, the stored rule stays, as the picker cannot express every
    /// rule.
    static func changesDates(_ form: Form) -> Bool {
        let names = ["start", "timeZone", "repeat", "monthly", "every", "times", "until", "rule"]
        return form.changedNames.contains { names.contains($0) || $0.hasPrefix("on-") }
    }

    /// Runs a change, and rewords the refusals whose text is meant for API clients.
    static func explainingErrors(_ call: PageCall, _ change: () async throws -> PageReply) async throws -> PageReply {
        do {
            return try await change()
        } catch let error as DomainError where error.faults.first?.code == "no-occurrence" {
            var form = call.form
            form.refuse("start", startLabel, "This time has passed, and the schedule has no later one.")
            throw FormRejection(form: form)
        }
    }
}
