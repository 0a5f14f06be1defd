package import APIRequestHandling
import APISharedServices
import HTTPTypes
import Hummingbird
package import KVService
import KVStore
import ServiceLifecycle

/// A namespace's leases and locks. Admins may call these routes, and API keys with the scope that is passed to
/// `scoped`.
extension NamespaceRoutes {
    private static let leaseTexts = texts.merging(["lease": KeySchemas.number]) { first, _ in first }
    private static let lockTexts = texts.merging(["lock": .string(length: ServiceLimits.lockNameBytes)]) { first, _ in
        first
    }
    private static let base64 = ResponseSchema<[UInt8]>(KeySchemas.base64) { JSON.base64($0).write(into: &$1) }

    // MARK: Leases

    private static func members<Value>(_ lease: @escaping @Sendable (Value) -> Lease) -> [ResponseSchema<Value>.Member]
    {
        [
            .member("id", .id) { lease($0).id.rawValue },
            .integer("ttlSeconds") { lease($0).ttlSeconds },
            .time("expiresAt", "For display. Count the TTL from sending the request, on your own monotonic clock.") {
                lease($0).expiresAt.instant
            },
        ]
    }

    private static let lease = ResponseSchema<Lease>("Lease", members { $0 })
    private static let leaseWithKeys = ResponseSchema<(lease: Lease, keys: [[UInt8]])>(
        "LeaseWithKeys",
        members { $0.lease } + [
            .member("keys", .list(of: .text)) { $0.keys.compactMap { String(validating: $0, as: UTF8.self) } },
            .member("keysBase64", .list(of: base64), "The keys that are not valid UTF-8.") {
                $0.keys.filter { String(validating: $0, as: UTF8.self) == nil }
            },
        ]
    )

    private static func ttl(_ body: inout Body) -> Int64 {
        body.required("ttlSeconds", .integer(ServiceLimits.leaseSeconds), "At most the namespace's maxLeaseSeconds.")
    }

    var leaseRoutes: [Route] {
        let all = Self.root + "/leases"
        let one = Self.root + "/leases/{lease}"
        let notFound = ProblemKind.of(.leaseNotFound)
        @Sendable func id(_ call: Call<Void>) throws -> LeaseID {
            guard let id = call.context.parameters.get("lease").flatMap(LeaseID.init) else {
                throw ServiceError(.leaseNotFound)
            }
            return id
        }
        let grant = Route(
            .post(all),
            "Grants a lease.",
            details:
                "It ends, with its keys and locks, when its TTL has passed since the last renewal, and never earlier.",
            for: .admins,
            texts: Self.texts,
            body: Self.ttl,
            reply: .value(Self.lease, status: .created)
        ) { call in
            try await inBody { try await open(call.context).grantLease(ttlSeconds: call.body) }
        }
        let list = Route(
            .get(all),
            "Lists the leases, oldest first.",
            for: .admins,
            texts: Self.texts,
            reply: .page(Self.lease)
        ) {
            call in
            let after = call.page.after.flatMap { LeaseID(String(decoding: $0, as: UTF8.self)) }
            let page = try await open(call.context).leases(after: after, limit: call.page.limit)
            return Page(
                items: page.leases,
                places: page.leases.map { Array("\($0.id)".utf8) },
                next: page.next.map { Array("\($0)".utf8) }
            )
        }
        let read = Route(
            .get(one),
            "Returns a lease and its keys.",
            for: .admins,
            texts: Self.leaseTexts,
            reply: .value(Self.leaseWithKeys)
        ) {
            try await open($0.context).lease(id($0))
        }
        let renew = Route(
            .post(one + "/renewals"),
            "Restarts a lease's TTL.",
            details: "It works over the quota, and is not delayed under load.",
            for: .admins,
            texts: Self.leaseTexts,
            reply: .value(Self.lease)
        ) { try await open($0.context).renewLease(id($0)) }
        let revoke = Route(
            .delete(one),
            "Ends a lease, with its keys and locks.",
            for: .admins,
            texts: Self.leaseTexts,
            reply: .nothing
        ) {
            _ = try await open($0.context).revokeLease(id($0))
        }
        return [
            scoped(grant, .write, problems: ProblemKind.of(.namespaceWaiting, .quotaExceeded, .limitExceeded)),
            scoped(list, .read), scoped(read, .read, problems: notFound), scoped(renew, .write, problems: notFound),
            scoped(revoke, .write, problems: notFound),
        ]
    }

    /// Reports the service's validation errors as those of the body's members.
    func inBody<Result>(_ body: () async throws -> Result) async throws -> Result {
        do { return try await body() } catch let error as ServiceError
            where error.code == .invalid && error.field != "lock"
        {
            throw Problem.invalid(pointer: "/\(error.field ?? "")", error.detail)
        }
    }

    // MARK: Locks

    private static func members<Value>(
        of request: @escaping @Sendable (Value) -> LockRequest
    ) -> [ResponseSchema<Value>.Member] {
        [
            .text("name") { String(decoding: request($0).name, as: UTF8.self) },
            .member("token", .timestamp, "The fencing token. Each grant of a lock has a greater one.") {
                request($0).token
            },
            .member("lease", .id) { request($0).lease.rawValue },
            .member("value", base64) { request($0).value },
        ]
    }

    package static let grant = ResponseSchema<LockRequest>("LockGrant", members(of: { $0 }))
    private static let lock = ResponseSchema<LockState>(
        "Lock",
        members(of: { $0.holder }) + [.integer("waiters") { Int64($0.waiters) }]
    )

    /// Waits for a lock for up to `body.wait`. The wait ends early if the caller's access token or API key ends.
    private func waitForLock(_ name: [UInt8], _ body: LockBody, _ context: APIContext) async throws -> LockRequest {
        let view = try await open(context)
        do {
            let grant = try await inBody {
                try await view.lock(
                    name,
                    lease: body.lease,
                    value: body.value,
                    wait: body.wait,
                    staysQueued: body.staysQueued
                ) { await isRevoked(context) }
            }
            // The lock is not released, because a successor of the key may have been granted it for the same lease.
            if await isRevoked(context) { throw Problem.invalidToken }
            return grant
        } catch let error as ServiceError where error.code == .lockHeld {
            if await isRevoked(context) { throw Problem.invalidToken }
            if Task.isCancelled { throw TransactionError.stopping }
            throw error
        }
    }

    var lockRoutes: [Route] {
        let all = Self.root + "/locks"
        let one = Self.root + "/locks/{lock}"
        @Sendable func name(_ request: Request) throws -> [UInt8] {
            try KeyInPath.name(inNamespace: request.uri.path) ?? []
        }
        let acquire = Route(
            .post(one),
            "Acquires a lock, in order of arrival.",
            details: """
                The holder gets the same token again. After a 504, repeat the request or release the lock by its lease: \
                it may be in the queue.
                """,
            for: .admins,
            texts: Self.lockTexts,
            bodyBytesLimit: LockBody.bytesLimit,
            body: LockBody.init,
            reply: .value(Self.grant)
        ) { call in
            let name = try name(call.request)
            let body = call.body
            let context = call.context
            return try await cancelWhenGracefulShutdown { try await waitForLock(name, body, context) }
        }
        let read = Route(
            .get(one),
            "Returns a lock's holder.",
            for: .admins,
            texts: Self.lockTexts,
            reply: .value(Self.lock)
        ) {
            call in
            guard let state = try await open(call.context).lockState(name(call.request)) else {
                throw Problem.notFound("The lock is free.")
            }
            return state
        }
        let list = Route(
            .get(all),
            "Lists the held locks, by name.",
            for: .admins,
            texts: Self.texts,
            reply: .page(Self.lock)
        ) {
            call in
            let page = try await open(call.context).locks(after: call.page.after, limit: call.page.limit)
            return Page(items: page.locks, places: page.locks.map(\.holder.name), next: page.next)
        }
        var unlock = Operation(
            .delete(one),
            "Releases a lock, or leaves its queue.",
            details: "Give either `token` or `lease`. A delayed request with a token never releases a later grant.",
            for: .admins,
            responses: [ResponseDescription(status: 204, about: "The token or lease does not hold the lock now.")]
        )
        unlock.texts = Self.lockTexts
        unlock.query = [
            .init(name: "token", schema: KeySchemas.number, about: "The holder's token."),
            .init(name: "lease", schema: KeySchemas.number, about: "The lease of the holder or of a waiter."),
        ]
        let release = route(unlock) { request, _, view in
            let query = try Query(of: request)
            switch (try query.number("token"), try query.number("lease")) {
            case (let token?, nil): try await view.unlock(name(request), token: Timestamp(token))
            case (nil, let lease?): try await view.unlock(name(request), lease: LeaseID(rawValue: lease))
            default: throw Problem.invalid(parameter: "token", "is required, unless lease is given instead")
            }
            return Response(status: .noContent)
        }
        let refusals = ProblemKind.of(
            .lockHeld,
            .leaseNotFound,
            .namespaceWaiting,
            .quotaExceeded,
            .limitExceeded,
            .cursorExpired
        )
        return [
            scoped(acquire, .write, problems: refusals), scoped(read, .read), scoped(release, .write),
            scoped(list, .read),
        ]
    }
}
