internal import DomainAccounts
package import DomainConfiguration
package import DomainCore
package import DomainNotifications

/// Report files, saved definitions and schedules.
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
