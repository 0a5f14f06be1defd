import APIRequestHandling
import HTTPTypes
import Hummingbird
import KVService
import NIOCore

extension NamespaceRoutes {
    /// How long a refused connection stays open, so that its client can finish sending and read the response.
    private static let refusalTimeout = TimeAmount.seconds(1)

    /// Runs a route within the shares of connections and memory of its API key's namespace. Administrators are not
    /// counted here, so they can connect to a namespace that has used up its share of connections.
    ///
    /// - Parameter isRenewal: Whether the request renews a lease. It is served even on a connection beyond the share,
    ///   which is then closed.
    func withinShares(
        _ request: Request,
        _ context: APIContext,
        _ dependencies: RouteDependencies,
        isRenewal: Bool,
        _ respond: @Sendable (RouteDependencies) async throws -> Response
    ) async throws -> Response {
        guard let id = context.caller?.key?.namespace, let view = service.lastView(of: NamespaceID(id)) else {
            return try await respond(dependencies)
        }
        do {
            try view.admit(context.channel)
        } catch {
            defer { context.channel.eventLoop.scheduleTask(in: Self.refusalTimeout, context.closeConnection) }
            var response = await ProblemMiddleware().handle(request, context: context) { _, _ in
                guard isRenewal else { throw error }
                return try await respond(dependencies)
            }
            response.headers[.connection] = "close"
            return response
        }
        // Only a GET takes the namespace's memory here. The other methods of leases and locks are small, and must work
        // when that memory is used up. The routes for keys ignore `dependencies`, and always take it.
        let own = request.method == .get ? RouteDependencies(bodies: view.bodies, timestamps: timestamps) : dependencies
        return try await respond(own)
    }
}
