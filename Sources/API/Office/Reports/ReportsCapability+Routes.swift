package import APIRequestHandling
package import APISiteServices
package import DomainReports

extension ReportsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        ReportRoutes.self, ReportDefinitionRoutes.self, ReportScheduleRoutes.self,
    ]
}

extension ReportsCapability: StoredResponseProvider {
    /// What a caller must still be able to read to get the stored response of an idempotent request again.
    package static let storedResponseRules = [
        // A report may be deleted within the life of its response. Whoever may order one can list the schedules.
        StoredResponseRule(ReportSchemas.report.schema) { report in
            .path("/v1/report-schedules?organizationId=" + (report.text(of: "organizationId") ?? ""))
        }
    ]
}

extension Platform {
    package var reports: Reports { registry[Reports.self] }
    package var reportDefinitions: ReportDefinitions { registry[ReportDefinitions.self] }
    package var reportSchedules: ReportSchedules { registry[ReportSchedules.self] }
}

extension Endpoint {
    package static let requestReport = Endpoint.post("/v1/reports")
    package static let createReportDefinition = Endpoint.post("/v1/report-definitions")
    package static let createReportSchedule = Endpoint.post("/v1/report-schedules")
}
