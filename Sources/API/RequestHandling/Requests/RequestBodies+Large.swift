import HTTPTypes
package import Hummingbird
import NIOCore

extension RequestBodies {
    private static let ordinaryBytes = 2 << 20

    /// A large body, which counts against the budget while it is retained.
    package struct Large: Sendable {
        package fileprivate(set) var bytes: [UInt8] = []
        fileprivate var reservations: [MemoryBudget.Reservation] = []
    }

    /// Reads a body of many megabytes.
    ///
    /// Memory is reserved as the bytes arrive. Otherwise a few clients could exhaust the budget by announcing bodies
    /// that they never send. A body grows beyond the size of other routes' bodies only within half of the budget, so
    /// that files and inbound emails cannot starve those routes.
    package func readLarge(_ request: Request, limitBytes: Int) async throws -> Large {
        let announced = request.headers[.contentLength].flatMap { Int($0) }
        if let announced, announced > limitBytes { throw Problem.bodyTooLarge(limitBytes: limitBytes) }
        var body = Large()
        var reserved = 0
        for try await chunk in request.body {
            let needed = body.bytes.count + chunk.readableBytes
            guard needed <= limitBytes else { throw Problem.bodyTooLarge(limitBytes: limitBytes) }
            if needed > reserved {
                let capacity = max(needed, min(2 * reserved, announced ?? limitBytes))
                guard capacity <= Self.ordinaryBytes || budget.staysHalfFree(with: capacity - reserved),
                    let reservation = budget.reserve(capacity - reserved)
                else {
                    throw Problem.overloaded("Too many bodies are being received.")
                }
                body.reservations.append(reservation)
                body.bytes.reserveCapacity(capacity)
                reserved = capacity
            }
            chunk.withUnsafeReadableBytes { body.bytes.append(contentsOf: $0) }
        }
        return body
    }
}

extension Request {
    /// The body's media type, in lowercase and without parameters.
    package var mediaType: String? { headers[.contentType]?.prefix { $0 != ";" && $0 != " " }.lowercased() }
}

extension Problem {
    /// The 415 of a route that checks the media type itself.
    package static func mediaType(mustBe expected: String) -> Problem { .unsupportedMediaType(expected: expected) }
}
