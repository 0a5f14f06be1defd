import DomainAccounts
package import DomainConfiguration
package import DomainCore
package import DomainNotifications

/// Runs queries in the background and keeps their results as files, on request or on a schedule.
///
/// - A ``Report`` is one run of a query at one snapshot, and shows its states. Its file is stored in ``ReportPart``
///   records until the report expires. ``Reports`` has the operations.
/// - A ``ReportSource`` says which query to run: a default report, the text of a query, or a ``ReportDefinition``,
///   which is a query that an organization has saved under a name.
/// - A ``ReportSchedule`` makes a report at each *slot*, an occurrence of its recurrence rule.
/// - The ``ReportQueue`` lists an organization's unfinished reports.
///
/// A request only queues the report. A chain of ``ReportSlice`` jobs then writes the file, about 15 seconds at a
/// time. If a node stops, a timer hands the report to a new slice. Every commit checks the slice's generation, so the
/// old slice cannot write afterwards. The commit that finishes the report also writes its notifications.
///
/// ``ReportSlotTimer`` queues a slot's report and advances the schedule in one commit, so a slot gets only one report.
/// Organizers (managers and owners) can read all reports of their organization, and other members only those that name
/// them as recipients.
package enum ReportsCapability: NotificationProvider, SettingsProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let access = ReportAccess(services: registry.services, organizers: registry[(any Organizers).self])
        let reports = Reports(access, registry)
        registry.add(
            reports,
            jobHandlers: [
                ReportSlice.handler(reports), Report.timerHandler(reports), ReportFileDeletion.handler,
                ReportSlotTimer.handler(reports),
            ]
        )
        registry.add(ReportDefinitions(access: access))
        registry.add(ReportSchedules(access: access))
    }

    package static func verificationRules() -> [any VerificationRule] { [ReportRule()] }

    package static let requestSubjects = [
        RequestSubjectRule(deletable: .report, at: ReportKeys.report),
        RequestSubjectRule(deletable: .reportDefinition, at: ReportKeys.definition),
        RequestSubjectRule(deletable: .reportSchedule, at: ReportKeys.schedule),
    ]

    package static let templates = [Notices.reportReady, Notices.reportFailed, Notices.schedulesPaused]

    package static let settings: [any AnySetting] = [Setting.reportsRunning, Setting.reportsKeepDays]
}
