import EtcdGateway
import GalaText
import KVService

extension SettingsValidator {
    /// Returns nil if the etcd gateway is off.
    mutating func etcd(of configuration: Configuration) -> EtcdOptions? {
        guard settings.value(.etcdListen) != nil else {
            for name in [SettingName.etcdNamespace, .etcdURLs, .etcdClientAuthority] where settings.value(name) != nil {
                reject(name, "must be set together with etcd.listen")
            }
            return nil
        }
        guard let listen = address(.etcdListen) else { return nil }
        var options = EtcdOptions(host: listen.host, port: listen.port)
        options.cluster = configuration.clusterID
        options.node = configuration.nodeID
        options.namespace = text(.etcdNamespace)
        if let name = options.namespace {
            if !Namespace.isName(name) { reject(.etcdNamespace, "must be 1 to 63 characters from a-z, 0-9 and -") }
            if !listen.isLoopback {
                reject(.etcdNamespace, "turns the login off, so etcd.listen must be a loopback address")
            }
        }
        let hasTLS = options.namespace == nil && configuration.httpCertificate != nil
        options.clientAuthority = text(.etcdClientAuthority)
        if options.clientAuthority != nil, !hasTLS {
            reject(.etcdClientAuthority, "needs TLS and the login: set http.certificate, and not etcd.namespace")
        }
        if settings.value(.etcdURLs) != nil {
            options.urls = gatewayURLs()
        } else if listen.isWildcard {
            reject(.etcdURLs, "must be set if etcd.listen is the address of all interfaces")
        } else {
            options.urls = [options.node: "\(hasTLS ? "https" : "http")://\(listen)"]
        }
        return options
    }

    private mutating func gatewayURLs() -> [UInt64: String] {
        let urls = byNode(.etcdURLs) { url in
            ["http://", "https://"].contains {
                url.hasPrefix($0) && HostAndPort(String(url.dropFirst($0.count))) != nil
            }
                ? url : nil
        }
        if urls?.isEmpty != false {
            reject(.etcdURLs, "must map node IDs to URLs, as in 1=https://10.0.0.1:2379,2=https://10.0.0.2:2379")
        }
        return urls ?? [:]
    }
}
