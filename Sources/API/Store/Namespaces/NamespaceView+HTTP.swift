package import APIRequestHandling
package import KVService
package import NIOCore

/// A namespace's shares of a node, for all listeners.
extension NamespaceView {
    /// The memory for this namespace's bodies and responses.
    package var budget: MemoryBudget {
        MemoryBudget(limitBytes: ServiceLimits.heldBytes) { [shares] bytes throws(Problem) in
            do throws(ServiceError) {
                return try shares.reserve(bytes: bytes)
            } catch {
                throw error.problem
            }
        }
    }

    var bodies: RequestBodies { RequestBodies(budget: budget) }

    /// Counts a connection for this namespace until it closes. After a refusal, respond and then close it.
    package func admit(_ channel: any Channel) throws(ServiceError) {
        // A request that no listener has accepted has no connection.
        guard channel.parent != nil, try shares.admit(connection: ObjectIdentifier(channel)) else { return }
        channel.closeFuture.whenComplete { [shares] _ in shares.release(connection: ObjectIdentifier(channel)) }
    }
}
