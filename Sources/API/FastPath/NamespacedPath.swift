import APIRequestHandling
import DomainAPIKeys
import KVService

/// The path of a key or a lock: `/v1/namespaces/{namespace}/{collection}/{name}`.
struct NamespacedPath {
    private static let root = Array("/v1/namespaces/".utf8)

    let namespace: String
    /// The index in the path at which the name begins. The name is still percent-encoded.
    let nameStart: Int

    /// - Parameter collection: The segment after the namespace, between two slashes.
    init?(_ path: UnsafeRawBufferPointer, collection: [UInt8]) {
        let slash = UInt8(ascii: "/")
        let root = Self.root
        guard path.starts(with: root), let end = path[root.count...].firstIndex(of: slash),
            path[end...].starts(with: collection), path[(end + collection.count)...].contains(where: { $0 != slash })
        else { return nil }
        namespace = String(decoding: UnsafeRawBufferPointer(rebasing: path[root.count..<end]), as: UTF8.self)
        nameStart = end + collection.count
    }
}

extension NamespaceService {
    /// Returns a cached namespace as a caller may use it. Returns nil unless the caller is one of its API keys, with the
    /// scope.
    func cached(_ name: String, for caller: Caller, needing scope: APIKeyScope) -> NamespaceView? {
        guard let key = caller.key, key.scopes.contains(scope), let view = cached(name),
            view.namespace.id.rawValue == key.namespace
        else { return nil }
        return view.limited(to: key.prefix)
    }
}
