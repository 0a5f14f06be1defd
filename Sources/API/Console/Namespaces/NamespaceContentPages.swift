import APIPageFramework
import APIRequestHandling
import APISiteServices
import APIStore
import HTTPTypes
import KVService
import KVStore

/// The console's pages that show a namespace's keys, leases and locks, revoke a lease, and release a lock.
struct NamespaceContentPages: SimplePageGroup {
    private static let pageSize = 50
    private static let previewLength = 80
    private static let valueLength = 16 << 10

    let platform: Platform
    private var service: NamespaceService { platform.namespaces }

    var routes: [PageRoute] {
        let path = NamespacePages.pattern
        return [
            PageRoute(path + "/keys", for: .admins, show: showKeys),
            PageRoute(path + "/leases", for: .admins, show: showLeases),
            PageRoute(
                path + "/leases/{lease}",
                for: .admins,
                performing: [.delete("/v1/namespaces/{namespace}/leases/{lease}")],
                show: showLease,
                send: revoke
            ),
            PageRoute(
                path + "/locks",
                for: .admins,
                performing: [.delete("/v1/namespaces/{namespace}/locks/{lock}")],
                show: showLocks,
                send: release
            ),
        ]
    }

    private struct List<Row: Sendable>: Sendable {
        let namespace: String
        let rows: [Row]
        let more: String?
        var prefix = ""
    }

    private func open(_ call: PageCall, _ section: String) async throws -> (view: NamespaceView, path: String) {
        let view = try await service.open(call.part("namespace"))
        return (view, NamespacePages.enter(view.namespace, section: section))
    }

    private static func bytes(_ name: String, _ call: PageCall) -> [UInt8]? { call.query[name].map(ByteText.unescaped) }

    // MARK: Keys

    private struct KeyRow: Sendable {
        let key: String
        let link: String
        let value: String
        let size: String
        let version: String
        let writtenAt: String

        init(_ key: [UInt8], _ entry: StoredEntry, path: String, text: ([UInt8]) -> String) {
            let bytes = VersionedValue(entry).bytes
            self.key = ByteText.escaped(key)
            link = "\(path)?key=\(ByteText.parameter(key))"
            value = text(bytes)
            size = if case .counter = entry.content { "Counter" } else { ByteText.size(Int64(bytes.count)) }
            version = "\(entry.version.rawValue)"
            writtenAt = entry.version.instant.consoleText
        }
    }

    @Sendable private func showKeys(_ call: PageCall) async throws -> PageReply {
        let (view, path) = try await open(call, "/keys")
        if let key = Self.bytes("key", call) {
            guard let entry = try await view.keys.get(key) else { throw Problem.notFound() }
            let row = KeyRow(key, entry, path: path) {
                ByteText.escaped($0, limit: Self.valueLength, keeping: ["\n", "\t"])
            }
            return PageReply.page("console-namespace-key", row, title: "A key of \(view.namespace.name)").uncached
        }
        let prefix = Self.bytes("prefix", call) ?? []
        let page = try await view.keys.list(
            .init(prefix: prefix),
            cursor: Self.bytes("from", call),
            limit: Self.pageSize
        )
        let list = List(
            namespace: view.namespace.name,
            rows: page.items.map {
                KeyRow($0.key, $0.entry, path: path) { ByteText.escaped($0, limit: Self.previewLength) }
            },
            more: page.next.map { "\(path)?prefix=\(ByteText.parameter(prefix))&from=\(ByteText.parameter($0))" },
            prefix: ByteText.escaped(prefix)
        )
        return PageReply.page("console-namespace-keys", list, title: "Keys of \(list.namespace)").uncached
    }

    // MARK: Leases

    private struct LeaseRow: Sendable {
        let id: String
        let ttlSeconds: Int64
        let secondsLeft: Int64
        let keys: [String]

        init(_ lease: Lease, now: Timestamp, keys: [[UInt8]] = []) {
            id = lease.id.description
            ttlSeconds = lease.ttlSeconds
            secondsLeft = Int64(max(lease.expiresAt, now).milliseconds - now.milliseconds) / 1_000
            self.keys = keys.map { ByteText.escaped($0) }
        }
    }

    @Sendable private func showLeases(_ call: PageCall) async throws -> PageReply {
        let (view, path) = try await open(call, "/leases")
        let page = try await view.leases(after: call.query["after"].flatMap { LeaseID($0) }, limit: Self.pageSize)
        let list = List(
            namespace: view.namespace.name,
            rows: page.leases.map { LeaseRow($0, now: service.database.estimatedNow) },
            more: page.next.map { "\(path)?after=\($0)" }
        )
        return .page("console-namespace-leases", list, title: "Leases of \(list.namespace)")
    }

    @Sendable private func showLease(_ call: PageCall) async throws -> PageReply {
        let (view, path) = try await open(call, "/leases")
        guard let id = LeaseID(call.part("lease")) else { throw Problem.notFound() }
        do {
            let (lease, keys) = try await view.lease(id)
            let row = LeaseRow(lease, now: service.database.estimatedNow, keys: keys)
            return PageReply.page("console-namespace-lease", row, title: "Lease \(id)").uncached
        } catch let error as ServiceError where error.code == .leaseNotFound {
            return ResultView(.off, "No such lease", error.detail, [.init(path, "All leases")]).page(status: .notFound)
        }
    }

    @Sendable private func revoke(_ call: PageCall) async throws -> PageReply {
        let (view, path) = try await open(call, "/leases")
        guard let id = LeaseID(call.part("lease")) else { throw Problem.notFound() }
        do { try await view.revokeLease(id) } catch let error as ServiceError where error.code == .leaseNotFound {
            // The lease has ended since the page was opened.
        }
        return .redirect(path)
    }

    // MARK: Locks

    private struct LockRow: Sendable {
        let name: String
        /// The lock's name with its spaces escaped, because a hidden field would lose leading and trailing spaces.
        let field: String
        let lease: String
        let value: String
        let fencingToken: String
        let waiters: Int

        init(_ state: LockState) {
            name = ByteText.escaped(state.holder.name)
            field = name.replacing(" ", with: "\\x20")
            lease = state.holder.lease.description
            value = ByteText.escaped(state.holder.value, limit: previewLength)
            fencingToken = "\(state.holder.token.rawValue)"
            waiters = state.waiters
        }
    }

    @Sendable private func showLocks(_ call: PageCall) async throws -> PageReply {
        let (view, path) = try await open(call, "/locks")
        let page = try await view.locks(after: Self.bytes("after", call), limit: Self.pageSize)
        let list = List(
            namespace: view.namespace.name,
            rows: page.locks.map(LockRow.init),
            more: page.next.map { "\(path)?after=\(ByteText.parameter($0))" }
        )
        return PageReply.page("console-namespace-locks", list, title: "Locks of \(list.namespace)").uncached
    }

    /// Releases only the grant that the page has shown.
    @Sendable private func release(_ call: PageCall) async throws -> PageReply {
        let (view, path) = try await open(call, "/locks")
        guard let name = call.form.text("lock"), let token = call.form.text("fencingToken").flatMap({ UInt64($0) }),
            try await view.unlock(ByteText.unescaped(name), token: Timestamp(token))
        else { throw call.form.rejecting("That holder no longer has the lock. Nothing was released.") }
        return .redirect(path)
    }
}
