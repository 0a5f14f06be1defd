import APIPageFramework
import APIRequestHandling
import APISiteServices
import APIStore
import KVService
import KVStore

/// The list of namespaces, and each one's usage, limits and deletion.
struct NamespacePages: SimplePageGroup {
    static let path = "/console/namespaces"
    static let pattern = path + "/{namespace}"

    let platform: Platform
    private var service: NamespaceService { platform.namespaces }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, for: .admins, performing: [.post("/v1/namespaces")], show: list, send: create),
            PageRoute(
                Self.pattern,
                for: .admins,
                performing: [.patch("/v1/namespaces/{namespace}"), .post("/v1/namespaces/{namespace}/resumption")],
                show: show,
                send: change
            ),
            PageRoute(
                Self.pattern + "/deletion",
                for: .admins,
                performing: [.delete("/v1/namespaces/{namespace}")],
                show: showDeletion,
                send: delete
            ),
        ]
    }

    private struct Usage: Sendable {
        let name: String
        let used: String
        let quota: String
        let percent: Int64
        let isOverQuota: Bool
        let liveBytes: String
        let historyBytes: String
        let outcomeBytes: String
        let outcomeQuota: String
        let keys: String
        let leases: String
        let lockRequests: String
        let measuredAt: String?
        /// After a restore, the time until which the namespace grants no lease or lock.
        let waitsUntil: String?

        init(_ namespace: Namespace) {
            let usage = namespace.usage
            name = namespace.name
            used = ByteText.size(usage.bytes)
            quota = ByteText.size(namespace.quotaBytes)
            percent = usage.bytes * 100 / namespace.quotaBytes
            isOverQuota = namespace.isOverQuota
            liveBytes = ByteText.size(usage.liveBytes)
            historyBytes = ByteText.size(usage.historyBytes)
            outcomeBytes = ByteText.size(usage.outcomeBytes)
            outcomeQuota = ByteText.size(namespace.outcomeQuotaBytes)
            keys = MoneyText.grouped(usage.keys.magnitude)
            leases = MoneyText.grouped(usage.leases.magnitude)
            lockRequests = MoneyText.grouped(usage.lockRequests.magnitude)
            measuredAt = usage.measuredAt == .zero ? nil : usage.measuredAt.instant.consoleText
            waitsUntil = namespace.waitsUntil?.instant.consoleText
        }
    }

    private struct Limits {
        let quotaBytes: Int64
        let maxLeaseSeconds: Int64

        static func read(_ form: inout Form) -> Self {
            let quota = form.text("quota").flatMap(ByteText.bytes(ofSize:)) ?? 0
            if !ServiceLimits.quotaBytes.contains(quota) {
                form.refuse("quota", "Quota", "Must be from 1 KiB to 1024 TiB: a whole number, as in 500 MiB.")
            }
            let seconds = form.requiredNumber("maxLeaseSeconds", "Longest lease", ServiceLimits.leaseSeconds)
            return Self(quotaBytes: quota, maxLeaseSeconds: seconds)
        }

        static func of(_ namespace: Namespace) -> Self {
            Self(quotaBytes: namespace.quotaBytes, maxLeaseSeconds: namespace.maxLeaseSeconds)
        }

        func suggest(in form: inout Form) {
            form.suggest(ByteText.exactSize(quotaBytes), for: "quota")
            form.suggest("\(maxLeaseSeconds)", for: "maxLeaseSeconds")
            form.describe("maxLeaseSeconds", label: "Longest lease")
        }

        static func fields(in form: Form) -> [LabelledField] {
            let wait = "After a restore, the namespace grants no lease or lock for this long."
            return [
                LabelledField("quota", "Quota", hint: "In bytes, KiB, MiB, GiB or TiB. History counts too.", in: form),
                LabelledField("maxLeaseSeconds", "Longest lease, in seconds", hint: wait, mode: "numeric", in: form),
            ]
        }
    }

    // MARK: All namespaces

    private struct ListView: Sendable {
        let namespaces: [Usage]
        let fields: [LabelledField]
    }

    @Sendable private func list(_ call: PageCall) async throws -> PageReply {
        let limits = Limits(
            quotaBytes: ServiceLimits.defaultQuotaBytes,
            maxLeaseSeconds: ServiceLimits.defaultMaxLeaseSeconds
        )
        var form = call.form
        limits.suggest(in: &form)
        let name = LabelledField("name", "Name", hint: "Lower-case letters, digits and hyphens.", in: call.form)
        let view = ListView(
            namespaces: try await service.namespaces().map(Usage.init),
            fields: [name] + Limits.fields(in: form)
        )
        return .page("console-namespaces", view, title: "Namespaces")
    }

    @Sendable private func create(_ call: PageCall) async throws -> PageReply {
        let (name, limits) = try call.read { form in
            let name = form.text("name") ?? ""
            if !Namespace.isName(name) {
                form.refuse("name", "Name", "Must be 1 to 63 of a-z, 0-9 and -, and begin with a letter or digit.")
            }
            return (name, Limits.read(&form))
        }
        do {
            _ = try await service.create(name, quotaBytes: limits.quotaBytes, maxLeaseSeconds: limits.maxLeaseSeconds)
        } catch let error as ServiceError where error.code == .namespaceExists {
            throw call.form.rejecting("name", "Name", "A namespace with this name exists.", status: 409)
        }
        return .redirect("\(Self.path)/\(name)")
    }

    // MARK: One namespace

    private struct View: Sendable {
        let usage: Usage
        let fields: [LabelledField]
        let wasSaved: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let namespace = try await service.namespace(call.part("namespace"))
        Self.enter(namespace, section: "")
        let form = call.form.editing(Limits.of(namespace).suggest)
        let wasSaved = call.request.isRead && call.query["saved"] != nil
        let view = View(usage: Usage(namespace), fields: Limits.fields(in: form), wasSaved: wasSaved)
        return .page("console-namespace", view, title: namespace.name, form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let name = try await service.namespace(call.part("namespace")).name
        if call.form.text("step") == "resume" {
            _ = try await service.resume(name)
        } else {
            let stored: PageCall.StoredFields = { try await Limits.of(service.namespace(name)).suggest(in: &$0) }
            try await call.savingChanges(to: stored) { call in
                let new = try call.read(Limits.read)
                _ = try await service.change(name, quotaBytes: new.quotaBytes, maxLeaseSeconds: new.maxLeaseSeconds)
            }
        }
        return .redirect("\(Self.path)/\(name)?saved")
    }

    @Sendable private func showDeletion(_ call: PageCall) async throws -> PageReply {
        let namespace = try await service.namespace(call.part("namespace"))
        Self.enter(namespace, section: "")
        return .page("console-namespace-deletion", Usage(namespace), title: "Delete \(namespace.name)?")
    }

    @Sendable private func delete(_ call: PageCall) async throws -> PageReply {
        let name = try await service.namespace(call.part("namespace")).name
        guard call.form.text("confirmation") == name else {
            throw call.form.rejecting("confirmation", "Name", "Type \(name) to delete the namespace.")
        }
        try await service.delete(name)
        return .redirect(Self.path)
    }

    /// Gives the page its namespace's menu, and returns the address of the section.
    @discardableResult
    static func enter(_ namespace: Namespace, section: String) -> String {
        let home = "\(path)/\(namespace.name)"
        let sections = [
            ("", "Usage"), ("/keys", "Keys"), ("/leases", "Leases"), ("/locks", "Locks"), ("/api-keys", "API keys"),
        ]
        let links = sections.map { MenuLink(address: home + $0, text: $1, isCurrent: $0 == section) }
        PageScope.update { $0.record = .init(name: namespace.name, links: links) }
        return home + section
    }
}
