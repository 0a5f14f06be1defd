import APIRequestHandling
import Domain
import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

/// Passes every replay through ``StoredResponses``.
///
/// Some requests are refused before their stored response is found, such as those of a former admin. A client would
/// conclude from 403 or 404 that its request had no effect, so this middleware looks for a stored response after such a
/// refusal. It reads nothing from the store for any other first request.
final class ReplayMiddleware: RouterMiddleware {
    typealias Context = APIContext

    /// By method and path template.
    private let operations: [String: APIRequestHandling.Operation]
    private let stored: StoredResponses
    private let platform: Platform
    private let dependencies: RouteDependencies

    init(_ routes: [Route], _ stored: StoredResponses, _ platform: Platform, _ dependencies: RouteDependencies) {
        let keyed = routes.map(\.operation).filter(\.storesResponses)
        operations = Dictionary(uniqueKeysWithValues: keyed.map { ("\($0.method.rawValue) \($0.routerPath)", $0) })
        self.stored = stored
        self.platform = platform
        self.dependencies = dependencies
    }

    func handle(_ request: Request, context: APIContext, next: NextResponder) async throws -> Response {
        guard request.headers.contains(.idempotencyKey),
            let operation = operations["\(request.method.rawValue) \(context.endpointPath ?? "")"]
        else { return try await next(request, context) }
        let request = try await operation.bufferingBody(of: request, dependencies)
        let response: Response
        do {
            response = try await next(request, context)
        } catch  where error.deniesAccess {
            guard let replay = try await replay(ofRefused: request, operation, context) else { throw error }
            return replay
        }
        guard response.status.kind == .successful, response.headers.contains(.idempotentReplayed),
            let key = try await operation.key(of: request, context, dependencies)
        else { return response }
        return try await withUnknownOutcome(of: key) { try await disclose(response, key, context) }
    }

    private func disclose(_ replay: Response, _ key: RequestKey, _ context: APIContext) async throws -> Response {
        let content = Array(try await replay.body.collected().readableBytesView)
        let found = RecordedResponse(status: replay.status.code, content: content, location: replay.headers[.location])
        let body = ByteBuffer(bytes: try await stored.disclose(found, scope: key.route, context).content)
        var headers = replay.headers
        headers[.contentLength] = nil
        return Response(status: replay.status, headers: headers, body: ResponseBody(byteBuffer: body))
    }

    /// Returns nil unless an earlier copy of a refused request has taken effect.
    private func replay(
        ofRefused request: Request,
        _ operation: APIRequestHandling.Operation,
        _ context: APIContext
    ) async throws -> Response? {
        let found: RequestKey?
        do {
            found = try await operation.key(of: request, context, dependencies)
        } catch {
            // An invalid request has had no effect. Under overload, the refusal must not claim that.
            if (error as? Problem)?.status.kind == .serverError { throw error }
            return nil
        }
        guard let key = found else { return nil }
        return try await withUnknownOutcome(of: key) {
            let snapshot = try await platform.services.database.snapshot()
            if let replay = try await replay(key, operation, context, snapshot) { return replay }
            // An account acts as its guest user only for a record that the guest has, and a ticket may be given away.
            guard operation.guestAccess == .object(.ticket), context.caller?.session != nil else { return nil }
            for pass in try await snapshot.guestPasses(of: key.caller) {
                let guestKey = RequestKey(
                    caller: pass.user,
                    route: key.route,
                    key: key.key,
                    fingerprint: key.fingerprint
                )
                if let replay = try await replay(guestKey.scoped(to: pass.mark), operation, context, snapshot) {
                    return replay
                }
            }
            return nil
        }
    }

    private func replay(
        _ key: RequestKey,
        _ operation: APIRequestHandling.Operation,
        _ context: APIContext,
        _ snapshot: Snapshot
    ) async throws -> Response? {
        guard let record = try await snapshot.record(RequestRecord.self, at: key.place),
            operation.takesFile || key.matches(record.record)
        else { return nil }
        switch try await OutcomeLookup(platform: platform).outcome(of: key.key, in: key.route, by: key.caller) {
        case .absent, .refused: return nil
        case .processing: throw TransactionError.unknown
        case .answered(let found):
            let disclosed = try await stored.disclose(found, scope: key.route, context)
            // A refused file is not read, so it cannot be compared. A caller with access was refused for another reason.
            if operation.takesFile, disclosed == found { return nil }
            let result = IdempotentResult(.answered(disclosed), isReplay: true, at: record.version)
            var response = try IdempotentResponses.response(result)
            if operation.responses.contains(where: { $0.headers.contains(.eTag) }) {
                response.headers[.eTag] = Versions.tag(record.version)
            }
            return response
        }
    }

    /// Reports any error of `body` as 504, because a 503 would tell the client that its request had no effect.
    private func withUnknownOutcome<Value>(of key: RequestKey, _ body: () async throws -> Value) async throws -> Value {
        do { return try await body() } catch { throw Problem(TransactionError.unknown, location: OutcomeURL.path(key)) }
    }
}
