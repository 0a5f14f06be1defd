package import DomainConfiguration
import DomainCore

/// The fixed limits of reports. Those on rows and groups are in `QueryLimits`.
package enum ReportLimits {
    /// The time that nodes may work on one report. Waiting and outages do not count.
    package static let workingTime = Duration.minutes(30)
    package static let fileBytes = 1 << 30
    /// The largest file that is attached to an email.
    package static let mailedBytes = 5_000_000
    /// More columns are not legible on a page.
    package static let pdfColumns = 16
    /// The number of an organization's waiting reports from which requests are refused.
    package static let waitingRequests = 100
    /// The number of an organization's waiting reports from which slots, the times at which schedules are due, are
    /// delayed. All missed slots fit below it.
    static let waitingSlots = 2_000
    package static let definitions = 200
    package static let schedules = 50
    /// One commit notifies all recipients, and each may have a dozen deliveries.
    package static let recipients = 30
    /// The number of latest slots that are caught up after an outage. Earlier ones get no report.
    package static let missedSlots = 31
    /// The number of consecutive failures that pause a schedule.
    package static let failures = 5
}

extension Setting where Value == Int {
    package static let reportsRunning = Setting(
        "reports.running",
        default: 2,
        in: 1...100,
        summary: "The number of reports of one organization that run at once."
    )
    package static let reportsKeepDays = Setting(
        "reports.keepDays",
        default: 30,
        in: 1...3_650,
        summary: "The days for which a report's file is kept. A change applies to reports that finish afterwards."
    )
}

extension Setting where Value == Bool {
    /// Only tests and simulations can set this, because the capability does not list it.
    package static let reportsStepwise = Setting(
        "reports.stepwise",
        default: false,
        summary: "Uses tiny batches and parts, and resumes from the store a second after each batch."
    )
}
