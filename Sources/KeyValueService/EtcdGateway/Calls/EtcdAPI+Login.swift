import APIRequestHandling
import DomainAPIKeys
import GalaCertificates
import HTTPTypes
import KVService

/// The password of a login is an API key, and so is the token that it returns. The user's name is only a label.
/// A client certificate stands for an API key too, in calls without a token.
extension EtcdAPI {
    func authenticate(_ call: Call, _ body: Body) async throws -> Answer {
        let (name, password) = try body.read { (try $0.text(1, "name"), try $0.text(2, "password")) }
        guard options.namespace == nil else { throw EtcdError.noLogin }
        guard !name.isEmpty else { throw EtcdError.wrongPassword }
        try checkNotRestoring()
        let (view, _) = try await open(else: .wrongPassword) {
            try await authentication.caller(key: password, from: call.peer.address)
        }
        return header(try await view.present().revision).with(2, "token", text: password)
    }

    /// Returns the namespace of a call, limited to its key's prefix. The caller is nil without a login.
    func open(_ call: Call, for scopes: [APIKeyScope]) async throws -> (view: NamespaceView, caller: Caller?) {
        try checkOrigin(of: call)
        try checkNotRestoring()
        let (view, caller) = try await identify(call)
        try admit(call, of: caller, to: view, for: scopes)
        return (view.queueing(), caller)
    }

    /// Like ``open(_:for:)``, but returns nil unless this node's caches identify the caller and the namespace.
    func openWithoutWaiting(_ call: Call, for scopes: [APIKeyScope]) throws -> NamespaceView? {
        try checkOrigin(of: call)
        try checkNotRestoring()
        guard let (view, caller) = try identifyFromCaches(call) else { return nil }
        try admit(call, of: caller, to: view, for: scopes)
        return view
    }

    private func admit(_ call: Call, of caller: Caller?, to view: NamespaceView, for scopes: [APIKeyScope]) throws {
        if let caller, caller.key?.scopes.isSuperset(of: scopes) != true { throw EtcdError.permissionDenied }
        do {
            try call.peer.enter(view)
        } catch _ where call.endpoint == .keepAlive {
            // A lease must not end because its namespace has too many connections.
        }
    }

    private func identifyFromCaches(_ call: Call) throws -> (NamespaceView, Caller?)? {
        if let name = options.namespace { return try service.cached(name).map { (try Self.withMetadata($0), nil) } }
        guard let caller = knownCaller(of: call), let key = caller.key, let id = key.namespace,
            let view = service.cached(id: NamespaceID(id))
        else { return nil }
        return (try Self.withMetadata(view).limited(to: key.prefix), caller)
    }

    private func knownCaller(of call: Call) -> Caller? {
        if let secret = call.secret { return authentication.known(key: secret) }
        return call.peer.loggedInKey.flatMap { authentication.known(certified: CertifiedKey(id: $0)) }
    }

    private func identify(_ call: Call) async throws -> (NamespaceView, Caller?) {
        if let name = options.namespace { return (try Self.withMetadata(await service.open(name)), nil) }
        if let secret = call.secret {
            return try await open(else: .invalidToken) {
                try await authentication.caller(key: secret, from: call.peer.address)
            }
        }
        guard let certificate = call.peer.certificate else { throw EtcdError.noUser }
        return try await identify(call.peer, by: certificate)
    }

    private func identify(_ peer: Peer, by certificate: ClientCertificate) async throws -> (NamespaceView, Caller?) {
        guard let id = certificate.apiKey else {
            let name = "the certificate \(ClientCertificates.shortened(certificate.subject))"
            let rule = "must have the common name api-key-ID: use galactl cert create-client, or log in by password"
            peer.logRefusal("\(name) \(rule)")
            throw EtcdError.invalid(name, rule)
        }
        do {
            // Go's client would repeat the call after `invalidToken`.
            let opened = try await open(else: .permissionDenied) {
                try await authentication.caller(certified: CertifiedKey(id: id))
            }
            peer.recordLogin(apiKey: id, in: certificateLogins)
            return opened
        } catch let error as EtcdError where error == .permissionDenied {
            certificateLogins.forget(apiKey: id)
            peer.logRefusal("the API key is unknown, revoked or expired, or has no namespace: see galactl api-key list")
            throw error
        }
    }

    private func open(
        else refusal: EtcdError,
        _ authenticate: () async throws -> Caller
    ) async throws -> (NamespaceView, Caller?) {
        do {
            let caller = try await authenticate()
            guard let key = caller.key, let id = key.namespace else { throw refusal }
            return (try Self.withMetadata(await service.open(id: NamespaceID(id))).limited(to: key.prefix), caller)
        } catch let problem as Problem {
            throw problem.status == .tooManyRequests ? EtcdError.tooManyRequests : refusal
        } catch let error as ServiceError where error.code == .namespaceNotFound {
            throw refusal
        }
    }

    private static func withMetadata(_ view: NamespaceView) throws -> NamespaceView {
        if view.namespace.hasKeyMetadata { return view }
        throw EtcdError(
            .failedPrecondition,
            """
            gala: the namespace \(view.namespace.name) has no key metadata. Create one with: \
            galactl namespace create NAME --key-metadata
            """
        )
    }
}

extension EtcdAPI.Call {
    /// The API key in the call's token, or nil if it has no token.
    fileprivate var secret: String? {
        guard let token, !token.isEmpty else { return nil }
        let scheme = "Bearer "
        return token.hasPrefix(scheme) ? String(token.dropFirst(scheme.count)) : token
    }
}
