import CCurl
import Domain
import Glibc
import TestAssertions
import Testing

@testable import Outbound

/// Which addresses users' URLs may lead to. Nothing here connects to anything.
@Suite struct SocketRuleTests {
    /// Calls libcurl's pre-connect callback directly. No connection is made.
    @Test(arguments: [
        ("10.0.0.1", SocketRule.Allowed.publicOnly, false), ("::1", .publicOnly, false), ("8.8.8.8", .publicOnly, true),
        ("2606:4700::1111", .publicOnly, true), ("8.8.8.8", .loopbackOnly, false), ("127.0.0.1", .loopbackOnly, true),
        ("10.0.0.1", .all, true),
    ])
    func aSocketIsMadeForAllowedAddressesOnly(text: String, allowed: SocketRule.Allowed, isMade: Bool) throws {
        let address = try require(NetworkAddress(host: text))
        let isIPv4 = address.bytes.count == 4
        let memory = UnsafeMutableRawPointer.allocate(byteCount: 256, alignment: 16)
        defer { memory.deallocate() }
        memory.initializeMemory(as: UInt8.self, repeating: 0, count: 256)
        let requested = memory.assumingMemoryBound(to: curl_sockaddr.self)
        requested.pointee.family = isIPv4 ? AF_INET : AF_INET6
        requested.pointee.socktype = Int32(SOCK_STREAM.rawValue)
        let place = try require(MemoryLayout<curl_sockaddr>.offset(of: \.addr)) + (isIPv4 ? 4 : 8)
        (memory + place).copyMemory(from: address.bytes, byteCount: address.bytes.count)
        let rule = SocketRule(allowed)
        let socket = rule.open(requested)
        expectEqual(socket >= 0, isMade)
        expectEqual(rule.refused, isMade ? nil : address)
        if socket >= 0 { close(socket) }
    }
}
