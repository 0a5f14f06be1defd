/// The settings of a node's etcd gateway.
package struct EtcdOptions: Hashable, Sendable {
    package var host: String
    /// Zero lets the system choose.
    package var port: Int
    /// The namespace that is served without a login; nil if clients log in. The host must then be a loopback address.
    package var namespace: String?
    /// The PEM file of the authorities that sign client certificates; nil if clients log in only by password.
    package var clientAuthority: String?
    /// The URL of each node's etcd gateway. Clients replace their own list of hosts with it.
    package var urls: [UInt64: String] = [:]
    package var cluster = ""
    package var node: UInt64 = 1

    package init(host: String, port: Int) {
        self.host = host
        self.port = port
    }
}
