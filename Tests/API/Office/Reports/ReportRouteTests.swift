import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

@Suite struct ReportRouteTests {
    private static let query = "select amount, currency, message from gifts"

    @Test func aReportIsRequestedOnceDownloadedAndExpires() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let ada = try await client.user("ada")
            let event = try await client.giveToOwnEvent(ada)
            func request(_ format: String) async throws -> APIResponse {
                let headers: HTTPFields = [.authorization: ada.authorization, .idempotencyKey: format]
                let body = #"{"query": "\#(Self.query)", "format": "\#(format)"}"#
                return try await client.send(.post, "/v1/reports", headers, body: body)
            }
            let accepted = try await request("csv")
            let path = try require(accepted.headers[.location])
            expectEqual(accepted.status, 202)
            expectEqual(accepted.json["status"].string, "queued")
            try await expectEqual(request("csv").headers[.location], path)
            try await expectEqual(client.send(.get, path + "/file", as: ada).code, "not-ready")
            let json = try require(try await request("json").headers[.location])
            let pdf = try require(try await request("pdf").headers[.location])
            try await client.runReportJobs()

            let ready = try await client.send(.get, path, as: ada).json
            let file = try await client.send(.get, path + "/file", as: ada)
            expectEqual(file.bytes, Array("\u{FEFF}amount,currency,message\r\n12.50,USD,<b>Grüße</b>\r\n".utf8))
            expectEqual(ready["rows"].int, 1)
            expectEqual(ready["bytes"].int, file.bytes.count)
            expectEqual(ready["percent"].int, 100)
            expectEqual(file.headers[.contentDisposition]?.hasPrefix("attachment; filename=\"custom-report-"), true)
            let totals = try await client.send(
                .get,
                "/v1/events/\(event)/totals?at=\(ready["at"].string ?? "")",
                as: ada
            )
            expectEqual(totals.json["raised"]["amount"].int, 1_250)
            try await expectEqual(
                client.send(.get, json + "/file", as: ada).json["rows"].array?.first?.array?.first,
                .int(1_250)
            )
            expect(try await client.send(.get, pdf + "/file", as: ada).text.hasPrefix("%PDF-"))
            let inbox = try await client.send(.get, "/v1/notifications", as: ada).json["items"].array ?? []
            expectEqual(inbox.count { $0["kind"].string == "report-ready" }, 3, "\(inbox)")

            try await expectEqual(client.send(.delete, pdf, as: ada).status, 204)
            try await expectEqual(client.send(.get, "/v1/reports", as: ada).json["items"].array?.count, 2)
            server.backend.advance(by: .seconds(31 * 86_400))
            try await client.runReportJobs()
            let expired = try await client.send(.get, path + "/file", as: ada)
            expectEqual(expired.status, 410)
            expectEqual(expired.code, "expired")
        }
    }

    @Test func aReportsNotificationAndFileNameItsPeriod() async throws {
        try await TestServer().test { client async throws in
            let ada = try await client.user("ada")
            let period = #""from": "2025-05-01T00:00:00Z", "to": "2025-06-01T00:00:00Z""#
            let body = #"{"report": "donations", "format": "csv", \#(period)}"#
            let path = try require(try await client.send(.post, "/v1/reports", as: ada, body: body).headers[.location])
            try await client.runReportJobs()
            let file = try await client.send(.get, path + "/file", as: ada)
            expectEqual(file.headers[.contentDisposition]?.contains("-2025-05-01-to-2025-05-31-"), true)
            expect(try await client.send(.get, "/v1/notifications", as: ada).text.contains("2025-05-01 – 2025-05-31"))
        }
    }

    @Test func definitionsHaveVersionsAndSchedulesRunTheLatest() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let ada = try await client.user("ada")
            let body = #"{"name": "Gifts", "query": "\#(Self.query)"}"#
            let saved = try await client.send(.post, "/v1/report-definitions", as: ada, body: body)
            let id = try require(saved.json["id"].string)
            let path = try require(saved.headers[.location])
            let first = try await client.send(.get, "/v1/report-definitions?limit=4", as: ada).json
            let cursor = try require(first["nextCursor"].string)
            let second = try await client.send(.get, "/v1/report-definitions?limit=4&cursor=\(cursor)", as: ada).json
            expectEqual(second["items"].array?.map { $0["id"].string }, ["statement", "orders", id])
            expect(try await client.send(.get, "/v1/report-definitions/sales", as: ada).json["query"].string != nil)

            let draft =
                #"{"report": "\#(id)", "format": "csv", "start": "2020-01-01T00:00", "timeZone": "UTC", "#
                + #""recurrence": "FREQ=DAILY", "period": "all", "recipients": ["\#(ada.id)"]}"#
            let made = try await client.send(.post, "/v1/report-schedules", as: ada, body: draft)
            let schedule = try require(made.headers[.location], "\(made.text)")
            expectEqual(made.status, 201)
            expectEqual(made.json["status"].string, "active")
            let change = #"{"query": "select id from gifts"}"#
            let changed = try await client.send(.patch, path, as: ada, ifMatch: saved.headers[.eTag], body: change)
            expectEqual(changed.json["version"].int, 2)
            try await expectEqual(
                client.send(.patch, path, as: ada, ifMatch: saved.headers[.eTag], body: change).status,
                412
            )
            try await expectEqual(client.send(.delete, path, as: ada).code, "definition-in-use")

            server.backend.advance(by: .seconds(86_400))
            try await client.runReportJobs()
            let list = "/v1/reports?scheduleId=\(made.json["id"].string ?? "")"
            let reports = try await client.send(.get, list, as: ada).json["items"].array ?? []
            expectEqual(reports.map { $0["version"].int }, [2])
            expectEqual(reports.first?["to"], made.json["nextAt"])

            let tag = try await client.send(.get, schedule, as: ada).headers[.eTag]
            let paused = try await client.send(.patch, schedule, as: ada, ifMatch: tag, body: #"{"status": "paused"}"#)
            expectEqual(paused.json["status"].string, "paused")
            expectEqual(paused.json["nextAt"], .null)

            let export = try await client.send(.get, "/v1/users/me/export", as: ada).json
            expectEqual(
                ["reports", "reportDefinitions", "reportSchedules"].map { export[$0].array?.count },
                [1, 1, 1]
            )
            try await expectComparison(client.send(.delete, "/v1/users/\(ada.id)").status, <, 300)
            try await server.runJobs()
            expect(!server.backend.contents.contains { (0xBC...0xC7).contains($0.key[3]) })
        }
    }

    @Test func badInputNamesItsFieldAndChangesNothing() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let ada = try await client.user("ada")
            let bob = try await client.user("bob")
            let body = #"{"name": "Gifts", "query": "\#(Self.query)"}"#
            let foreign = try await client.send(.post, "/v1/report-definitions", as: bob, body: body).json["id"].string
            let wide = "select " + (1...17).map { "id as c\($0)" }.joined(separator: ", ") + " from gifts"
            let timing = #""report": "sales", "format": "csv", "timeZone": "UTC", "period": "day", "start": "#
            let cases = [
                ("reports", #""format": "csv""#, "/report"),
                ("reports", #""report": "nothing", "format": "csv""#, "/report"),
                ("reports", #""report": "\#(foreign ?? "")", "format": "csv""#, "/report"),
                ("reports", #""report": "sales", "query": "x", "format": "csv""#, "/query"),
                ("reports", #""query": "select nothing from gifts", "format": "csv""#, "/query"),
                ("reports", #""query": "\#(wide)", "format": "pdf""#, "/format"),
                ("reports", #""report": "sales", "format": "csv", "timeZone": "Mars""#, "/timeZone"),
                ("report-definitions", #""name": "A", "query": "select""#, "/query"),
                ("report-schedules", timing + #""2020-01-01T10:00""#, "/start"),
                ("report-schedules", timing + #""2090-01-01T10:00", "recurrence": "FREQ=SECONDLY""#, "/recurrence"),
                ("report-schedules", timing + #""2090-01-01T10:00", "recipients": ["\#(bob.id)"]"#, "/recipients/0"),
            ]
            let before = server.backend.contents
            for (path, members, pointer) in cases {
                let answer = try await client.send(.post, "/v1/\(path)", as: ada, body: "{\(members)}")
                expectEqual(answer.status, 422, "\(members)")
                expectEqual(answer.json["errors"].array?.first?["pointer"].string, pointer, "\(members)")
            }
            for organization in [bob.id, "123456"] {
                let body = #"{"organizationId": "\#(organization)", "report": "sales", "format": "csv"}"#
                try await expectEqual(client.send(.post, "/v1/reports", as: ada, body: body).status, 403)
                for path in ["reports", "report-definitions", "report-schedules"] {
                    try await expectEqual(
                        client.send(.get, "/v1/\(path)?organizationId=\(organization)", as: ada).status,
                        403
                    )
                }
            }
            expectEqual(server.backend.contents, before)
        }
    }
}
