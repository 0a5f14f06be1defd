package import APIRequestHandling
import APISharedServices
import HTTPTypes
import Hummingbird
import KVStore

/// `/v1/config`: cluster-wide settings that administrators change at run time.
package struct ConfigRoutes: CoreRouteGroup {
    static let title = "Configuration"
    static let about = """
        Cluster-wide settings, which every node applies within two seconds. A stored value wins over a node's own \
        options and file. Each change, including a rollback, makes a new version of the whole configuration. \
        `effects` controls the jobs that send mail, messages and webhook requests, call the payment gateway, or run \
        imports and reports: `hold` pauses them, and `run` resumes them.
        """
    static let problems = [notDynamic]

    private static let notDynamic = ProblemKind("not-dynamic", 422, "Only a node's options and file can set this.")
    private static let name = QueryParameter("name", .bytes(1...100, example: "log.level"), "Only this setting.")

    private let store: ConfigurationStore
    private let poller: ConfigurationPoller
    private let site: any SiteHooks

    init?(_ services: CoreServices) {
        guard let platform = services.platform else { return nil }
        store = platform.configuration
        poller = platform.configurationPoller
        site = platform.siteHooks
    }

    var routes: [Route] { ofAll + ofOne.map { $0.checkingFirst(Self.requireDynamic) } }

    func metrics() async -> [MetricFamily] {
        let help = "The version of the cluster's configuration that this node has applied."
        return [MetricFamily("gala_config_version", .gauge, help: help, value: Double(poller.settings.version))]
    }

    private var ofAll: [Route] {
        [
            Route(
                .get("/v1/config"),
                "Lists the settings.",
                details: "`effects` comes first.",
                for: .admins,
                reply: .page(ConfigSchemas.setting)
            ) { call in
                Self.page(of: try await store.all().settings, call.page)
            },
            Route(
                .get("/v1/config/history"),
                "Lists the changes, newest first.",
                details: "A rollback has one item for each setting that it changed, all with the same version.",
                for: .admins,
                query: [Self.name],
                reply: .page(ConfigSchemas.change)
            ) { call in
                let name = try call.parameter(Self.name)
                if let name, store.settings.setting(named: name) == nil {
                    throw Problem.invalid(parameter: "name", "must be the name of a setting in GET /v1/config")
                }
                return try await store.history(of: name, call.page)
            },
            Route(
                .rollBackConfiguration,
                "Restores the values as they were after a version.",
                details: """
                    Version 0 has no stored values. The rollback is a new version, and can be rolled back too. It does \
                    not change `site.organization` or `site.operator`. It does not release `effects` if the data is a \
                    copy, or if the hold is not in the history.
                    """,
                for: .admins,
                key: .optional,
                body: ConfigSchemas.Rollback.read,
                reply: .recorded(ConfigSchemas.rollback, statuses: [200])
            ) { call in
                try await store.rollBack(
                    to: call.body.version,
                    by: ConfigurationAuthor(call.context.optionalUser, comment: call.body.comment),
                    once: call.key,
                    answer: ConfigSchemas.answer
                )
            },
        ]
    }

    private var ofOne: [Route] {
        let path = "/v1/config/{name}"
        let texts = ["name": Schema.choice(["effects"] + store.settings.all.map(\.name).filter { $0 != "effects" })]
        return [
            Route(
                .get(path),
                "Returns a setting.",
                for: .admins,
                texts: texts,
                reply: ConfigSchemas.tagged,
                problems: [Self.notDynamic]
            ) { call in
                try await store.status(of: Self.name(in: call.context))
            },
            Route(
                .put(path),
                "Updates a setting.",
                details: "A setting that has no stored value has an entity tag too.",
                for: .admins,
                hasVersion: true,
                texts: texts,
                body: ConfigSchemas.Update.read,
                reply: ConfigSchemas.tagged,
                problems: [Self.notDynamic] + site.settingProblems
            ) { call in
                let setting = try store.declaration(of: Self.name(in: call.context))
                guard let value = SettingValue(call.body.value) else {
                    throw Problem.invalid(pointer: "/value", setting.rule)
                }
                let author = ConfigurationAuthor(call.context.optionalUser, comment: call.body.comment)
                return try await store.set(setting.name, to: value, ifTag: call.version, by: author)
            },
            Route(
                .delete(path),
                "Removes a setting's stored value.",
                details: "Each node returns to the value in its own options or file, or to the default.",
                for: .admins,
                hasVersion: true,
                texts: texts,
                reply: .nothing,
                problems: [Self.notDynamic] + site.resetProblems
            ) { call in
                let author = ConfigurationAuthor(call.context.optionalUser)
                _ = try await store.set(Self.name(in: call.context), to: nil, ifTag: call.version, by: author)
            },
        ]
    }

    private static func name(in context: APIContext) -> String { context.parameters.get("name") ?? "" }

    /// Refuses a setting that only a node's options and file can set. The check runs first, because such a setting has
    /// no entity tag, and asking for `If-Match` would mislead.
    @Sendable private static func requireDynamic(_ context: APIContext) throws {
        if let refusal = StartupSettings.refusal(for: name(in: context)) { throw refusal }
    }

    /// The cursor is the last name.
    private static func page(of all: [SettingStatus], _ request: PageRequest) -> Page<SettingStatus> {
        let last = all.firstIndex { Array($0.setting.name.utf8) == request.after }
        let rest = all.dropFirst(last.map { $0 + 1 } ?? 0)
        let items = Array(rest.prefix(request.limit))
        let places = items.map { Array($0.setting.name.utf8) }
        return Page(items: items, places: places, next: rest.count > items.count ? places.last : nil)
    }
}

extension Endpoint {
    package static let rollBackConfiguration = Endpoint.post("/v1/config/rollback")
}

extension ConfigurationCapability: ProblemProvider {
    package static var problems: [ProblemKind] { ConfigRoutes.problems }
}
