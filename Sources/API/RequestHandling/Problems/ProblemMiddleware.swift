import DomainCore
import HTTPTypes
package import Hummingbird
import KVStore
package import Logging
import NIOHTTP1

/// Converts every error that a route throws into a problem, so that every error response has a code.
package struct ProblemMiddleware: RouterMiddleware {
    package init() {}

    package typealias Context = APIContext

    package func handle(
        _ request: Request,
        context: APIContext,
        next: NextResponder
    ) async -> Response {
        do {
            return try await next(request, context)
        } catch let problem as Problem {
            return respond(problem, because: problem.detail ?? problem.title, context)
        } catch let error as DomainError {
            return Problem(error).response(requestID: context.requestID)
        } catch let error as any ProblemConvertible {
            return error.problem.response(requestID: context.requestID)
        } catch let error as TransactionError {
            let resourcePath = OutcomeURL.resource(of: request.uri.path)
            return respond(Problem(error, location: resourcePath), because: error, context)
        } catch let error as HTTPError where error.status == .notFound {
            let problem = KnownMethods.contains(request.method) ? Problem.notFound() : .methodUnknown
            return problem.response(requestID: context.requestID)
        } catch let error as HTTPParserError {
            // The body's framing is broken, so the start of the next request cannot be found.
            var problem = Problem.malformed("The body is not valid HTTP: \(error).")
            problem.headers[.connection] = "close"
            return problem.response(requestID: context.requestID)
        } catch is CancellationError {
            // The client disconnected or the server is shutting down, so this response may never be read.
            return Problem(KeyValueError.stopping, location: request.uri.path).response(requestID: context.requestID)
        } catch {
            return respond(.internalError, because: error, context)
        }
    }

    private func respond(_ problem: Problem, because error: Any, _ context: APIContext) -> Response {
        problem.log(because: error, to: context.logger, requestID: context.requestID)
        return problem.response(requestID: context.requestID)
    }
}

extension Problem {
    /// Logs the cause of a 500, whose title refers the client to the log.
    package func log(because error: Any, to logger: Logger, requestID: String) {
        guard status == .internalServerError else { return }
        logger.error(
            "A route handler failed.",
            metadata: ["error": "\(String(reflecting: error))", "requestId": .string(requestID)]
        )
    }
}
