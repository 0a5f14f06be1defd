import Foundation
import TestAssertions
import Testing

@testable import GalaCertificates

/// Renewal and replacement of certificates.
@Suite struct CertificateMaintenanceTests {
    private static let hosts = ["gala.example", "10.0.0.7", "fd00::7"]

    private let directory = TemporaryDirectory()
    /// Node 1 has the files of `create-node`, and node 2 those of `new-cluster`.
    private let nodes: [NodeCertificateFiles]

    init() throws {
        let path = directory.path
        let authority = try CertificateAuthority.create(in: path)
        let second = try authority.issue(node: 2, hosts: Self.hosts, in: path + "/2")
        try PrivateFile.move(second.certificate, to: path + "/2/node.pem")
        try PrivateFile.move(second.key, to: path + "/2/node.key")
        try FileManager.default.copyItem(atPath: second.authority, toPath: path + "/2/ca.pem")
        nodes = [
            try authority.issue(node: 1, hosts: Self.hosts, in: path),
            .init(certificate: path + "/2/node.pem", key: path + "/2/node.key", authority: path + "/2/ca.pem"),
        ]
    }

    private func maintenance(afterDays days: Double = 0) throws -> CertificateMaintenance {
        try CertificateMaintenance(directory: directory.path, now: Date() + days * 86_400)
    }

    private func hasAllHosts(_ files: NodeCertificateFiles) -> Bool {
        IssuedCertificate(file: files.certificate).map { Array($0.hosts.dropFirst(3)) } == Self.hosts
    }

    @Test(arguments: [1, 2]) func issuingWithoutHostsKeepsTheNames(node: UInt64) throws {
        let authority = try CertificateAuthority.open(in: directory.path)
        let files = try authority.issue(node: node, in: directory.path, now: Date() + 800 * 86_400)
        expect(hasAllHosts(files))
    }

    @Test(arguments: [770.0, 900]) func aRenewalKeepsNamesKeysAndPermissions(days: Double) throws {
        let keys = try nodes.map { try $0.contents().key }
        chmod(nodes[0].certificate, 0o640)
        try expectEqual(maintenance(afterDays: 760).renew(), [])
        try expectEqual(maintenance(afterDays: days).renew(), nodes.map(\.certificate))
        for node in nodes { try node.verify(now: Date() + 1_500 * 86_400) }
        expect(nodes.allSatisfy(hasAllHosts))
        try expectEqual(nodes.map { try $0.contents().key }, keys)
        try expectEqual(
            FileManager.default.attributesOfItem(atPath: nodes[0].certificate)[.posixPermissions] as? Int,
            0o640
        )
    }

    @Test func nothingIsRenewedByAnExpiringAuthorityOrForAnother() throws {
        expectThrows(MaintenanceError.authorityExpires(nodes[0].authority)) {
            try maintenance(afterDays: 3_600).renew()
        }
        let foreign = try CertificateAuthority.create(in: directory.path + "/other").issue(node: 3, in: directory.path)
        expectThrows(MaintenanceError.foreign(foreign.certificate, authority: nodes[0].authority)) {
            try maintenance()
        }
    }

    @Test func theStepsOfAReplacementAreOrderedAndRepeatableAndNeedNoOldKey() throws {
        let keys = try nodes.map { try $0.contents().key }
        expectThrows(MaintenanceError.self) { try maintenance().issueFromNewAuthority() }
        try FileManager.default.removeItem(atPath: directory.path + "/ca.key")
        for _ in 1...2 { _ = try maintenance().trustNewAuthority() }
        for node in nodes { try node.verify() }
        let listed = try CertificateSummary.list(in: directory.path)
        expectEqual(listed.map(\.file), ["ca.pem", "ca.pem", "node-1.pem", "2/node.pem"])
        expectAll(listed) { $0.state == .good }
        expectThrows(MaintenanceError.self) { try maintenance().retireOldAuthority() }
        for count in [2, 0] { try expectEqual(maintenance().issueFromNewAuthority().count, count) }
        for _ in 1...2 { _ = try maintenance().retireOldAuthority() }
        for node in nodes {
            try node.verify()
            expect(hasAllHosts(node))
            expectEqual(TrustRoots(file: node.authority).authorities.count, 1)
            expect(try !keys.contains(node.contents().key))
        }
    }
}
