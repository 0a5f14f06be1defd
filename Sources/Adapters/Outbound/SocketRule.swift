import CCurl
import DomainCore
import DomainNotifications
import Glibc

/// Restricts the addresses that a call may connect to. Checked against the actual address when libcurl opens the
/// socket, which defeats DNS rebinding.
final class SocketRule {
    enum Allowed {
        case all
        case publicOnly
        case loopbackOnly
    }

    private let allowed: Allowed
    /// The last address that was refused, unless another was allowed.
    private(set) var refused: NetworkAddress?
    private var permitted: [NetworkAddress] = []
    private var opensSockets = true

    init(_ allowed: Allowed) { self.allowed = allowed }

    /// Looks up a URL's host and returns an allowed address, without connecting to it. IPv4 is preferred, because the
    /// address is for a proxy whose routes are unknown.
    func resolve(_ url: PostURL, _ time: CallDeadline) -> NetworkAddress? {
        opensSockets = false
        let handle = CurlHandle()
        apply(to: handle)
        handle.check(gala_curl_set_pointer(handle.raw, CURLOPT_CURLU, UnsafeMutableRawPointer(url.raw)))
        handle.set(CURLOPT_TIMEOUT_MS, max(1, time.milliseconds(isAllSent: false)))
        _ = withExtendedLifetime(url) { curl_easy_perform(handle.raw) }
        return permitted.first { !"\($0)".contains(":") } ?? permitted.first
    }

    /// Installs the rule on a handle. The rule must outlive the handle's connection attempts.
    func apply(to handle: CurlHandle) {
        let code = gala_curl_set_open_socket(
            handle.raw,
            { context, _, address in
                guard let context, let address else { return -1 }
                return Unmanaged<SocketRule>.fromOpaque(context).takeUnretainedValue().open(address)
            },
            Unmanaged.passUnretained(self).toOpaque()
        )
        handle.check(code)
    }

    static func allows(_ address: NetworkAddress, _ allowed: Allowed) -> Bool {
        switch allowed {
        case .all: true
        case .publicOnly: address.isPublic
        case .loopbackOnly: address.isLoopback
        }
    }

    /// Opens a socket for the address; returns -1 (`CURL_SOCKET_BAD`) if it is not allowed.
    func open(_ address: UnsafeMutablePointer<curl_sockaddr>) -> curl_socket_t {
        var bytes = [UInt8](repeating: 0, count: 16)
        let count = Int(gala_curl_address(address, &bytes))
        guard let target = NetworkAddress(Array(bytes[..<count])) else { return -1 }
        guard Self.allows(target, allowed) else {
            if permitted.isEmpty { refused = target }
            return -1
        }
        permitted.append(target)
        refused = nil
        guard opensSockets else { return -1 }
        return socket(
            address.pointee.family,
            address.pointee.socktype | Int32(SOCK_CLOEXEC.rawValue),
            address.pointee.protocol
        )
    }
}
