import API
import EtcdGateway
import GalaText

extension Configuration {
    /// Why the etcd gateway stays closed, and what to do about it. Nil if the gateway is off, or may open.
    ///
    /// Clients log in with API keys, which must not leave the machine unencrypted. Earlier releases allowed that, and a
    /// node must still start from their settings, so this is no validation error.
    var etcdObstacle: String? {
        guard let etcd, httpCertificate == nil else { return nil }
        let listen = HostAndPort(host: etcd.host, port: etcd.port)
        guard !listen.isLoopback else { return nil }
        return """
            the etcd gateway of node \(nodeID) is closed, because API keys would reach \(listen) unencrypted: set \
            http.certificate and http.key, or a loopback address in etcd.listen, and restart the node. See "Give the \
            nodes a certificate" in the manual
            """
    }

    /// Nil if the etcd gateway is off.
    var etcdCheck: SetupCheck? {
        guard etcd != nil else { return nil }
        if let etcdObstacle { return SetupCheck("etcd-gateway", .failed, etcdObstacle) }
        return SetupCheck("etcd-gateway", .ok, "it uses TLS, or listens only on the loopback interface")
    }
}
