import APIRequestHandling
import Domain
import HTTPTypes
import Hummingbird
import NIOCore

/// `GET /v1/outcomes/{…}`: resolves a request whose outcome was unknown.
struct OutcomeRoutes: Sendable {
    static let title = "Outcomes"
    static let about = """
        If a request with an `Idempotency-Key` returns 504, `Location` has the URL at which to check its outcome.
        """

    let lookup: OutcomeLookup
    let stored: StoredResponses

    private enum Outcome: Sendable {
        case completed(status: Int, location: String?, body: ByteBuffer)
        case processing
        case absent

        static let names = ["completed", "processing", "absent"]

        var name: String {
            switch self {
            case .completed: "completed"
            case .processing: "processing"
            case .absent: "absent"
            }
        }

        var response: Response? {
            if case .completed(let status, let location, let body) = self {
                Response(status: status, location: location, body: body)
            } else {
                nil
            }
        }
    }

    private struct Response: Sendable {
        let status: Int
        let location: String?
        let body: ByteBuffer
    }

    private static let outcome = ResponseSchema<Outcome>(
        "Outcome",
        [
            .choice(
                "status",
                Outcome.names,
                "`absent`: the request has had no effect so far, or its record has expired after at least 48 hours."
            ) { $0.name },
            .member("response", response, .orAbsent, "The response that was sent, or would have been.") {
                $0.response
            },
        ]
    )

    private static let response = ResponseSchema<Response>(
        "OutcomeResponse",
        [
            .integer("status") { Int64($0.status) },
            .text("location", .orNull) { $0.location },
            .member("body", ResponseSchema<ByteBuffer>(.any) { $1.writeImmutableBuffer($0) }) { $0.body },
        ]
    )

    var routes: [Route] {
        [
            Route(
                .get("/v1/outcomes/{outcome}"),
                "Returns the outcome of one of the caller's requests.",
                for: .users(foreign: 200),
                guests: .outcome,
                texts: ["outcome": .string()],
                reply: .value(Self.outcome)
            ) { call in
                guard let parts = OutcomeURL.parts(try call.context.parameters.require("outcome")) else {
                    throw Problem.notFound()
                }
                return try await outcome(of: parts.key, in: parts.route, call.context)
            }
        ]
    }

    private func outcome(of key: String, in scope: String, _ context: APIContext) async throws -> Outcome {
        switch try await lookup.outcome(of: key, in: scope, by: context.user()) {
        case .absent: return .absent
        case .processing: return .processing
        case .answered(let found):
            let answer = try await stored.disclose(found, scope: scope, context)
            return .completed(status: answer.status, location: answer.location, body: ByteBuffer(bytes: answer.content))
        case .refused(let error):
            let problem = Problem(error)
            let body = problem.json(requestID: context.requestID).text
            return .completed(status: problem.status.code, location: nil, body: body)
        }
    }
}
