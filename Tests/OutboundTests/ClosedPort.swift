import Glibc

/// A loopback port without a listener. It stays bound until ``end()``, so that no other test can listen on it.
struct ClosedPort {
    private struct Unavailable: Error {}

    let number: Int
    private let socket: Int32

    init() throws {
        let socket = Glibc.socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isBound = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
                bind(socket, address, length) == 0 && getsockname(socket, address, &length) == 0
            }
        }
        guard isBound else {
            close(socket)
            throw Unavailable()
        }
        self.socket = socket
        number = Int(UInt16(bigEndian: address.sin_port))
    }

    func end() { close(socket) }
}
