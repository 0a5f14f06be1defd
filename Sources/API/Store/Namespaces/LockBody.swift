package import APIRequestHandling
import APISharedServices
package import KVService

/// The body of a request for a lock.
package struct LockBody: Sendable {
    package static let bytesLimit = 16 << 10

    package let lease: LeaseID
    package let value: [UInt8]
    let wait: Duration
    let staysQueued: Bool

    package init(_ body: inout Body) {
        lease = body.required("lease", LeaseRule(), "The lock is released when it ends.")
        value = body.optional("value", Base64Rule(), or: [], "Shown to others, such as a leader's address.")
        let seconds = body.optional("waitSeconds", IntegerRule.integer(0...ServiceLimits.waitSeconds))
        wait = .seconds(seconds ?? 0)
        staysQueued = body.optional("stayQueued", .rareFlag, or: false, "Keeps the place in the queue after a 409.")
    }
}

private struct LeaseRule: Rule {
    var schema: Schema { KeySchemas.number }
    var example: JSONInput { .string("471859200000000001") }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> LeaseID? {
        if case .string(let text) = input, let id = LeaseID(text) { return id }
        errors.add("must be the id of a lease, as a string")
        return nil
    }
}

private struct Base64Rule: Rule {
    var schema: Schema { KeySchemas.base64 }
    var example: JSONInput { .string("MTAuMC4wLjc=") }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> [UInt8]? {
        if case .string(let text) = input, let bytes = Base64.decodePadded(text) { return bytes }
        errors.add("must be base64 with padding")
        return nil
    }
}
