import APIRequestHandling
import APISharedServices
import HTTPTypes

/// Documents the routes of ``HealthRoutes``, ``ClusterRoutes`` and ``VerificationRoutes``, which are added to the
/// router separately. The scopes that are declared here decide which API keys may call them. The access `.nobody` means
/// that a route needs no token.
package struct OperatorOperations: CoreRouteGroup {
    static let title = "Operation"
    static let about = "Cluster administration and monitoring."
    static let problems = [refused]

    private static let refused = ProblemKind("refused", 409, "The cluster's state does not allow this operation.")

    private let hasPlatform: Bool
    private let accessComparison: AccessComparison?

    init?(_ services: CoreServices) {
        hasPlatform = services.platform != nil
        accessComparison = services.platform.map { AccessComparison($0, services.sessions, services.inspector) }
    }

    func setupChecks() async -> [SetupCheck] { await accessComparison?.checks() ?? [] }

    var routes: [Route] {
        let administration = [diagnostics, transfer, drain("drain"), drain("undrain"), finalize] + membership
        return probes.map { Route(described: $0) } + [
            metrics, Route(described: cluster).allowingKeys(.cluster, .backup),
        ]
            + administration.map { Route(described: $0).allowingKeys(.cluster) }
            + (hasPlatform ? [Route(described: verify).allowingKeys(.cluster, .backup)] : [])
    }

    private var metrics: Route {
        let summary = "Returns the node's metrics in the Prometheus text format."
        return Route(described: text("/metrics", summary, for: .admins)).allowingKeys(.metrics)
    }

    private var probes: [Operation] {
        var ready = text(
            "/readyz",
            "Reports whether this node is ready for requests and knows a leader for every partition.",
            notReady: "Not ready."
        )
        ready.query = [
            ParameterDescription(name: "verbose", schema: .string(), about: "If present, lists each check on a line."),
            ParameterDescription(name: "exclude", schema: .string(), about: "A check to ignore, such as `disk`."),
        ]
        return [checkingClient(text("/livez", "Succeeds as long as the process is alive.")), checkingClient(ready)]
    }

    private func checkingClient(_ probe: Operation) -> Operation {
        var probe = probe
        let about = "An IP address. If present, the node must see the request as coming from it."
        probe.query.append(ParameterDescription(name: "client", schema: .string(), about: about))
        let refusal = "The client has another address, which the text names."
        probe.responses.append(
            ResponseDescription(status: 403, about: refusal, schema: .string(), mediaType: "text/plain")
        )
        return probe
    }

    private func text(
        _ path: String,
        _ summary: String,
        for access: Access = .nobody,
        notReady: String? = nil
    ) -> Operation {
        var responses = [
            ResponseDescription(status: 200, about: "Plain text.", schema: .string(), mediaType: "text/plain")
        ]
        if let notReady {
            responses.append(
                ResponseDescription(status: 503, about: notReady, schema: .string(), mediaType: "text/plain")
            )
        }
        var operation = Operation(.get(path), summary, for: access, responses: responses)
        operation.usesStore = false
        return operation
    }

    private var cluster: Operation {
        let success = ResponseDescription(status: 200, about: "The cluster as this node sees it.", schema: Self.report)
        var operation = Operation(
            .get("/v1/cluster"),
            "Lists nodes and partitions.",
            for: .admins,
            responses: [success]
        )
        operation.usesStore = false
        return operation
    }

    private var diagnostics: Operation {
        let check = Schema.object([
            .init(name: "name", schema: .string(), isRequired: true),
            .init(name: "status", schema: Schema.string().described("`ok`, `warning` or `failed`."), isRequired: true),
            .init(name: "detail", schema: .string(), isRequired: true),
        ])
        let report = Schema.object([.init(name: "checks", schema: .list(of: check), isRequired: true)])
        var operation = Operation(
            .get("/v1/cluster/diagnostics"),
            "Checks this node's certificates and its connections to other nodes.",
            for: .admins,
            responses: [ResponseDescription(status: 200, about: "The findings.", schema: report)]
        )
        operation.usesStore = false
        return operation
    }

    private static let node = Schema.object([
        .init(name: "id", schema: .string(), isRequired: true),
        .init(name: "address", schema: .string(), isRequired: true),
        .init(
            name: "state",
            schema: Schema.string().described("`joining`, `up`, `draining`, `leaving`, `down` or `gone`."),
            isRequired: true
        ),
        .init(name: "zone", schema: .string(), isRequired: false),
        .init(name: "freeBytes", schema: .integer(), isRequired: false),
        .init(name: "level", schema: Schema.integer().orNull, isRequired: true),
        .init(
            name: "configVersion",
            schema: .integer().described(
                "The version of the configuration that the node last reported to have applied."
            ),
            isRequired: false
        ),
    ])

    /// Newer nodes may add members.
    private static let report = Schema.object([
        .init(name: "cluster", schema: .string(), isRequired: true),
        .init(name: "answeredBy", schema: .string(), isRequired: true),
        .init(name: "level", schema: .integer().described("The cluster's feature level."), isRequired: true),
        .init(
            name: "upgrade",
            schema: Schema.object([]).orNull.described("The next feature level, and anything that blocks it."),
            isRequired: false
        ),
        .init(
            name: "migration",
            schema: Schema.string().described("While data of an earlier release keeps the node closed: the progress."),
            isRequired: false
        ),
        .init(name: "testMode", schema: Schema.flag.described("Whether the money is test money."), isRequired: false),
        .init(
            name: "underWay",
            schema: Schema.list(of: .string()).described("The changes of nodes and replicas, and their problems."),
            isRequired: false
        ),
        .init(name: "nodes", schema: .list(of: node), isRequired: true),
        .init(name: "partitions", schema: .list(of: .object([])), isRequired: true),
    ])

    private var transfer: Operation {
        var operation = command(
            "/v1/cluster/partitions/{id}/transfer-leadership",
            "Transfers a partition's leadership to the given node, or to the best candidate."
        )
        operation.body = Operation.BodyDescription(bytesLimit: 4 << 10, isRequired: false) {
            let node = Schema.Member(name: "to", schema: .string(length: 1...20).orNull, isRequired: false)
            return (.object([node], isClosed: true), .object([.init(name: "to", value: .string("2"))]))
        }
        return operation
    }

    private func drain(_ verb: String) -> Operation {
        command(
            "/v1/cluster/nodes/{id}/\(verb)",
            verb == "drain"
                ? "Moves all leaderships off a node and keeps them off, so that it can stop without an outage."
                : "Allows a drained node to lead again."
        )
    }

    private var membership: [Operation] {
        var join = newNode("/v1/cluster/nodes", "Gives a number to a new node. It gets its replicas when it starts.")
        join.body = Operation.BodyDescription(bytesLimit: ClusterRoutes.bodyBytesLimit, isRequired: true) {
            let address = Schema.string(length: ClusterRoutes.addressBytes)
            let members: [Schema.Member] = [
                .init(name: "address", schema: address.described("`HOST:PORT` for other nodes."), isRequired: true),
                .init(name: "http", schema: address.described("The listen address for HTTP."), isRequired: true),
                .init(name: "zone", schema: .string(length: ClusterRoutes.zoneBytes).orNull, isRequired: false),
            ]
            return (
                .object(members, isClosed: true),
                .object([
                    .init(name: "address", value: .string("127.0.0.1:7104")),
                    .init(name: "http", value: .string("127.0.0.1:7004")),
                ])
            )
        }
        var replace = newNode(
            "/v1/cluster/nodes/{id}/replace",
            "Declares a lost node gone for good, and gives a number to a new node with its addresses."
        )
        replace.texts = ["id": .string(pattern: "^[0-9]{1,20}$", words: "number")]
        return [
            join, replace, move, split,
            partitionChange("/v1/cluster/partitions/{id}/merge", "Starts to merge a partition with the next one."),
            partitionChange("/v1/cluster/partitions/{id}/abandon", "Starts to undo an unfinished split or merge."),
            command("/v1/cluster/nodes/{id}/decommission", "Starts to move a node's replicas away. It is then gone."),
            command("/v1/cluster/nodes/{id}/recommission", "Cancels the decommissioning of a node that is not gone."),
        ]
    }

    private var move: Operation {
        var operation = command("/v1/cluster/partitions/{id}/move", "Starts to move a replica to another node.")
        operation.body = Operation.BodyDescription(bytesLimit: ClusterRoutes.bodyBytesLimit, isRequired: true) {
            let node = Schema.string(pattern: "^[0-9]{1,19}$", words: "node ID")
            return (
                .object(
                    ["from", "to"].map { Schema.Member(name: $0, schema: node, isRequired: true) },
                    isClosed: true
                ),
                .object([.init(name: "from", value: .string("1")), .init(name: "to", value: .string("4"))])
            )
        }
        return operation
    }

    private var split: Operation {
        var operation = partitionChange("/v1/cluster/partitions/{id}/split", "Starts to split a partition in two.")
        operation.body = Operation.BodyDescription(bytesLimit: ClusterRoutes.bodyBytesLimit, isRequired: false) {
            let pattern = "^([0-9a-fA-F]{2}){1,\(ClusterRoutes.cutDigits / 2)}$"
            let key = Schema.string(pattern: pattern, words: "key in hexadecimal").orNull.described(
                "The first key of the new partition. By default, the middle of the data."
            )
            return (
                .object([Schema.Member(name: "at", schema: key, isRequired: false)], isClosed: true),
                .object([.init(name: "at", value: .string("1070"))])
            )
        }
        return operation
    }

    private func partitionChange(_ path: String, _ summary: String) -> Operation {
        let pair = Schema.object([
            .init(name: "left", schema: .string(), isRequired: true),
            .init(name: "right", schema: .string(), isRequired: true),
            .init(
                name: "at",
                schema: Schema.string().described("The first key of `right`, in hexadecimal."),
                isRequired: true
            ),
        ])
        let success = ResponseDescription(status: 200, about: "The two partitions.", schema: pair)
        var operation = Operation(.post(path), summary, for: .admins, responses: [success])
        operation.details = "`underWay` in `/v1/cluster` lists the change until it is done."
        operation.texts = ["id": .string(pattern: "^[0-9]{1,20}$", words: "number")]
        operation.problems = [Self.refused]
        return operation
    }

    private func newNode(_ path: String, _ summary: String) -> Operation {
        let node = Schema.object([
            .init(name: "node", schema: .string(), isRequired: true),
            .init(name: "cluster", schema: .string(), isRequired: true),
            .init(name: "peers", schema: Schema.object([]).described("The nodes' addresses, by ID."), isRequired: true),
            .init(name: "http", schema: Schema.string().orNull, isRequired: true),
            .init(name: "zone", schema: Schema.string().orNull, isRequired: true),
            .init(name: "certificates", schema: Schema.flag.described("Whether nodes use TLS."), isRequired: true),
        ])
        let success = ResponseDescription(status: 200, about: "The new node.", schema: node)
        var operation = Operation(.post(path), summary, for: .admins, responses: [success])
        operation.details = "A repetition with the same `Idempotency-Key` returns the same node."
        operation.problems = [Self.refused]
        return operation
    }

    private var finalize: Operation {
        var operation = Operation(
            .post("/v1/cluster/upgrade/finalize"),
            "Raises the cluster's feature level once all nodes run the new version. Older versions are then rejected.",
            for: .admins,
            responses: [ResponseDescription(status: 204, about: "The upgrade has finished or started.")]
        )
        operation.details = """
            On data below level 8, this confirms the migration, which cannot be undone. The cluster serves users once \
            `GET /v1/cluster` has no `migration` any more.
            """
        operation.query = [
            ParameterDescription(
                name: "lost",
                schema: .string(pattern: "^[0-9]{1,19}(,[0-9]{1,19})*$", words: "list of node IDs"),
                about: "Nodes that are down for good. They become `gone`."
            )
        ]
        operation.problems = [Self.refused, .notFound]
        return operation
    }

    private func command(_ path: String, _ summary: String) -> Operation {
        let done = ResponseDescription(status: 204, about: "Success.")
        var operation = Operation(.post(path), summary, for: .admins, responses: [done])
        operation.texts = ["id": .string(pattern: "^[0-9]{1,20}$", words: "number")]
        operation.problems = [Self.refused]
        return operation
    }

    private var verify: Operation {
        let report = Schema.object([
            .init(name: "holds", schema: .flag, isRequired: true),
            .init(name: "at", schema: .string(), isRequired: true),
            .init(name: "time", schema: .time, isRequired: true),
            .init(name: "counts", schema: .object([]), isRequired: true),
            .init(name: "currencies", schema: .list(of: .object([])), isRequired: true),
            .init(name: "breachCount", schema: .integer(), isRequired: true),
            .init(name: "breaches", schema: .list(of: .object([])), isRequired: true),
            .init(name: "warningCount", schema: .integer(), isRequired: true),
            .init(name: "warnings", schema: .list(of: .object([])), isRequired: true),
        ])
        let lines = ResponseDescription(
            status: 200,
            about: "If `Accept` names this type: lines with `progress`, and a last one with `report` or `problem`.",
            schema: .string(),
            mediaType: VerificationRoutes.progressType
        )
        var operation = Operation(
            .post("/v1/verify"),
            "Verifies the consistency of the site's records and the namespaces at one snapshot. May take minutes.",
            for: .admins,
            responses: [ResponseDescription(status: 200, about: "The verification report.", schema: report), lines]
        )
        operation.acceptsTimestamp = true
        return operation
    }
}
