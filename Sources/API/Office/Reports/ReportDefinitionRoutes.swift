import APIRequestHandling
import APISiteServices
import DomainQueries
import DomainReports
import Hummingbird
import KVStore

struct ReportDefinitionRoutes: SimpleRouteGroup {
    static let title = "Report definitions"
    static let about = """
        A definition is a query that an organization has saved under a name. Its managers and owners pass its `id` as \
        `report`. Each update makes a new `version`, and a report names the version that it ran.
        """
    static let problems = [tooMany, inUse]

    private static let tooMany = ProblemKind("too-many-definitions", 409, "The organization has too many definitions.")
    private static let inUse = ProblemKind("definition-in-use", 409, "A schedule runs this definition.")
    private static let name = TextRule.text(ReportDefinition.nameCharacters)

    let platform: Platform
    private var definitions: ReportDefinitions { platform.reportDefinitions }

    private struct Draft: Sendable {
        let organization: OrganizationID?
        let name: String
        let query: String

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                organization: body.optional("organizationId", .id(), ReportBodies.aboutOrganization),
                name: body.required("name", ReportDefinitionRoutes.name),
                query: body.required("query", QueryTextRule())
            )
        }
    }

    private struct Update: Sendable {
        let name: String?
        let query: String?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(name: body.change("name", ReportDefinitionRoutes.name), query: body.change("query", QueryTextRule()))
        }
    }

    var routes: [Route] { ofAll + ofOne }

    private var ofAll: [Route] {
        [
            Route(
                .get("/v1/report-definitions"),
                "Lists the default reports, then an organization's definitions, oldest first.",
                for: .users,
                query: [ReportBodies.organization],
                reply: .page(ReportSchemas.definition)
            ) { call in
                let saved = try await definitions.all(of: call.parameter(ReportBodies.organization), for: call.user())
                return Self.page(call.page, of: saved, on: try await siteOwners())
            },
            Route(
                .createReportDefinition,
                "Saves a query.",
                for: .users,
                key: .optional,
                bodyBytesLimit: QuerySchemas.bodyBytesLimit,
                body: Draft.read,
                reply: .recorded(ReportSchemas.definition, hasVersion: true),
                problems: [.invalidQuery, Self.tooMany, .upgradeNotFinished]
            ) { call in
                try await definitions.create(
                    name: call.body.name,
                    query: call.body.query,
                    in: call.body.organization,
                    by: call.user(),
                    once: call.key,
                    answer: ReportSchemas.saved
                )
            },
        ]
    }

    private var ofOne: [Route] {
        let path = "/v1/report-definitions/{definition}"
        return [
            Route(
                .get(path),
                "Returns a definition or a default report.",
                for: .users(foreign: 404),
                texts: ["definition": ReportReferenceRule().schema],
                reply: Self.foundReply
            ) { call in
                if let report = call.context.parameters.get("definition").flatMap({ DefaultReport(rawValue: $0) }) {
                    return .builtIn(.init(report, on: try await siteOwners()))
                }
                return .saved(try await definitions.definition(call.id("definition"), for: call.user()))
            },
            Route(
                .patch(path),
                "Makes a new version of a definition. Its schedules run the new version.",
                for: .users(foreign: 404),
                hasVersion: true,
                bodyBytesLimit: QuerySchemas.bodyBytesLimit,
                body: Update.read,
                reply: .stored(ReportSchemas.savedDefinition.stored),
                problems: [.invalidQuery, .upgradeNotFinished]
            ) { call in
                try await definitions.change(
                    call.id("definition"),
                    name: call.body.name,
                    query: call.body.query,
                    seen: call.version,
                    by: call.user()
                )
            },
            Route(
                .delete(path),
                "Deletes a definition that no schedule runs. Its reports remain.",
                for: .users(foreign: 404),
                reply: .nothing,
                problems: [Self.inUse]
            ) { call in
                try await definitions.delete(call.id("definition"), by: call.user())
            },
        ]
    }

    private func siteOwners() async throws -> SiteOwners {
        try await platform.services.database.snapshot().siteOwners()
    }

    private enum Found: Sendable {
        case builtIn(ReportSchemas.Definition)
        case saved(Stored<ReportDefinition>)
    }

    private static var foundReply: Reply<Found> {
        let stored = Reply.stored(ReportSchemas.savedDefinition.stored)
        let plain = Reply.value(ReportSchemas.definition)
        return Reply(stored.responses) { found, context in
            switch found {
            case .builtIn(let report): try plain.response(report, context)
            case .saved(let definition): try stored.response(definition, context)
            }
        }
    }

    /// Returns a page of the defaults and the saved definitions. The cursors sort the defaults first.
    private static func page(
        _ request: PageRequest,
        of saved: [ReportDefinition],
        on site: SiteOwners
    ) -> Page<ReportSchemas.Definition> {
        var all: [(place: [UInt8], item: ReportSchemas.Definition)] = []
        for (index, report) in DefaultReport.allCases.enumerated() {
            all.append(([0, UInt8(index)], .init(report, on: site)))
        }
        for definition in saved {
            all.append(([1] + withUnsafeBytes(of: definition.id.rawValue.bigEndian) { Array($0) }, .init(definition)))
        }
        let rest = all.filter { request.after?.lexicographicallyPrecedes($0.place) ?? true }
        let shown = rest.prefix(request.limit)
        let next = rest.count > shown.count ? shown.last?.place : nil
        return Page(items: shown.map(\.item), places: shown.map(\.place), next: next)
    }
}
