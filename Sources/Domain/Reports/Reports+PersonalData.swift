import DomainAccounts
import DomainCalendar
package import DomainCore
import KVStore

/// A user's data is that of their personal organization. Other organizations' records hold only the user's id, but
/// their files may name the user until they expire.
extension ReportsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = exports + erasure

    private static let exports: [PersonalDataPart] = [
        export("reports", Report.ofOrganization, ReportKeys.reports(of:)) { report in
            [
                "id": .init(report.id), "title": .text(report.content.title), "query": .text(report.content.query),
                "format": .text(report.format.name), "status": .text(report.status.name), "from": .init(report.from),
                "to": .init(report.to), "createdAt": .init(report.createdAt),
            ]
        },
        export("reportDefinitions", ReportDefinition.ofOrganization, ReportKeys.definitions(of:)) { saved in
            [
                "id": .init(saved.id), "name": .text(saved.name), "query": .text(saved.query),
                "createdAt": .init(saved.createdAt),
            ]
        },
        export("reportSchedules", ReportSchedule.ofOrganization, ReportKeys.schedules(of:)) { schedule in
            [
                "id": .init(schedule.id), "report": .init(schedule.source.reference),
                "query": .init(schedule.source.query), "format": .text(schedule.format.name),
                "start": .text(schedule.start.description), "timeZone": .text(schedule.timeZone),
                "recurrence": .init(schedule.recurrence), "period": .text(schedule.period.name),
                "createdAt": .init(schedule.createdAt),
            ]
        },
    ]

    /// Schedules go first, because they make reports and refer to definitions.
    private static let erasure: [PersonalDataPart] = [
        delete("report-schedules", ReportKeys.schedules(of:)) { id, context in
            try await context.registry[ReportSchedules.self].delete(ReportScheduleID(id), by: context.user)
        },
        delete("report-definitions", ReportKeys.definitions(of:)) { id, context in
            try await context.registry[ReportDefinitions.self].delete(ReportDefinitionID(id), by: context.user)
        },
        delete("reports", ReportKeys.reports(of:)) { id, context in
            try await context.registry[Reports.self].delete(ReportID(id), by: context.user)
        },
    ]

    private static func export<R>(
        _ name: String,
        _ index: TableIndex<R>,
        _ list: @escaping @Sendable (OrganizationID) -> DomainKey,
        _ row: @escaping @Sendable (R) -> ExportValue
    ) -> PersonalDataPart {
        .export(name) { context in
            let page = try await context.snapshot.page(index, under: list(.personal(context.user)), context.page)
            return (page.items.map { row($0.record) }, page.next)
        }
    }

    /// A step that deletes each listed record in a commit of its own.
    private static func delete(
        _ name: String,
        _ index: @escaping @Sendable (OrganizationID) -> DomainKey,
        _ delete: @escaping @Sendable (UInt64, ErasureContext) async throws -> Void
    ) -> PersonalDataPart {
        let prefix: @Sendable (UserID) -> DomainKey = { index(.personal($0)) }
        return .each(name, under: prefix) { (entry: Stored<ReportIndexEntry>, context) in
            do {
                try await delete(entry.record.id, context)
            } catch let error as DomainError where error == .notFound {
                // Another run of the step has deleted it.
            }
        }
    }
}
