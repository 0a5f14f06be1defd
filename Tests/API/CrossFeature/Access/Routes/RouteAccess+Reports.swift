import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

extension RouteAccess.Part {
    static let reports = Self(
        table: [
            "GET /v1/reports": .ownData, "POST /v1/reports": .ownData,
            "GET /v1/reports/:report": .users(foreign: 404), "DELETE /v1/reports/:report": .users(foreign: 404),
            "GET /v1/reports/:report/file": .users(foreign: 404),
            "GET /v1/report-definitions": .ownData, "POST /v1/report-definitions": .ownData,
            "GET /v1/report-definitions/:definition": .users(foreign: 404),
            "PATCH /v1/report-definitions/:definition": .users(foreign: 404),
            "DELETE /v1/report-definitions/:definition": .users(foreign: 404),
            "GET /v1/report-schedules": .ownData, "POST /v1/report-schedules": .ownData,
            "GET /v1/report-schedules/:schedule": .users(foreign: 404),
            "PATCH /v1/report-schedules/:schedule": .users(foreign: 404),
            "DELETE /v1/report-schedules/:schedule": .users(foreign: 404),
        ],
        loggedReads: ["GET /v1/reports/:report/file"]
    ) { user, client, ids in
        let bodies = [
            "reports": #"{"report": "donations", "format": "csv"}"#,
            "report-definitions": #"{"name": "Gifts", "query": "select id from gifts"}"#,
            "report-schedules": #"{"report": "sales", "format": "csv", "start": "2090-01-02T10:00", "#
                + #""timeZone": "UTC", "period": "all"}"#,
        ]
        for (name, body) in bodies {
            let made = try await client.send(.post, "/v1/\(name)", as: user, body: body)
            expectComparison(made.status, <, 300, "\(made.text)")
            ids[name] = made.json["id"].string
        }
        // The report needs a file.
        try await client.runReportJobs()
    }
}
