import HTTPTypes
package import Hummingbird
package import NIOCore

/// Reads request bodies within a per-body limit and a shared memory budget.
///
/// Memory is reserved before the first byte is read: the `Content-Length`, or the per-body limit if there is none.
/// Memory use is therefore bounded for any number of clients, and requests beyond the budget get a 503.
package struct RequestBodies: Sendable {
    package let budget: MemoryBudget

    package init(budget: MemoryBudget) {
        self.budget = budget
    }

    /// A body that counts against the budget while it is retained.
    package struct Held: Sendable {
        package let buffer: ByteBuffer
        package let reservation: MemoryBudget.Reservation
    }

    /// Reads the whole body.
    package func read(_ request: Request, limitBytes: Int) async throws -> Held {
        let announced = request.headers[.contentLength].flatMap { Int($0) }
        if let announced, announced > limitBytes { throw Problem.bodyTooLarge(limitBytes: limitBytes) }
        let reservation = try budget.reserve(announced ?? limitBytes, refusal: "Too many bodies are being received.")
        do {
            return Held(buffer: try await request.body.collect(upTo: limitBytes), reservation: reservation)
        } catch is NIOTooManyBytesError {
            throw Problem.bodyTooLarge(limitBytes: limitBytes)
        }
    }
}
