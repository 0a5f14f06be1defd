package import DomainAccounts
package import DomainCore

extension ReportsCapability: RightsProvider {
    package static let grants = [
        Grant("report-schedules", endsWith: [.block, .removal, .hiding, .recovery], jobs: [ReportSlotTimer.kind]),
        Grant("report-files", endsWith: [.block, .removal], jobs: [ReportSlice.kind]),
    ]

    package static let unconditionalJobs = [Report.lifetimeTimer.kind, ReportFileDeletion.kind]

    package static func rightsSweeps(_ registry: ServiceRegistry) -> [RightsSweep] {
        [ScheduleHandover(access: registry[ReportSchedules.self].access).sweep]
    }
}
