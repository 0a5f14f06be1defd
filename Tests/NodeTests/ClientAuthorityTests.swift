import Foundation
import GalaCertificates
import NIOSSL
import TestAssertions
import Testing

/// Certificates of clients.
@Suite struct ClientAuthorityTests {
    private let directory = TemporaryDirectory()

    private func bytes(_ file: String) throws -> [UInt8] { try NIOSSLCertificate.fromPEMFile(file)[0].toDERBytes() }

    @Test func aClientIsNeverANodeAndANodeNeverAClient() throws {
        let node = try CertificateAuthority.create(in: directory.path).issue(node: 1_000_007, in: directory.path)
        let client = try ClientAuthority.create(in: directory.path).issue(apiKey: 7)
        try expectEqual(ClientCertificate(derEncoded: bytes(client.certificate))?.apiKey, 7)
        try expectNil(ClientCertificate(derEncoded: bytes(node.certificate))?.apiKey)
        expect(try NodeCertificate.hostNames(in: bytes(client.certificate)).isEmpty)
        expectNil(CertificateValidity(authorityFile: node.authority, signing: client.certificate))
    }

    @Test func aCertificateIsKeptUntilItsLastMonth() throws {
        let authority = try ClientAuthority.create(in: directory.path)
        let first = try bytes(authority.issue(apiKey: 7).certificate)
        try expectEqual(bytes(ClientAuthority.create(in: directory.path).issue(apiKey: 7).certificate), first)
        try expectComparison(bytes(authority.issue(apiKey: 7, now: Date() + 800 * 86_400).certificate), !=, first)
    }

    @Test func theNodesAuthorityIsRefusedForClients() throws {
        let nodes = try CertificateAuthority.create(in: directory.path).certificateFile
        let clients = try ClientAuthority.create(in: directory.path).certificateFile
        expectNil(ClientAuthority.defect(ofFile: clients, nodeAuthority: nodes))
        expectEqual(ClientAuthority.defect(ofFile: nodes, nodeAuthority: nodes)?.contains("create-client-ca"), true)
        expectEqual(ClientAuthority.defect(ofFile: "/dev/null", nodeAuthority: nil)?.contains("no readable"), true)
    }

    @Test func theListChecksEachCertificateAgainstItsOwnAuthority() throws {
        _ = try ClientAuthority.create(in: directory.path).issue(apiKey: 7)
        try expectEqual(CertificateSummary.list(in: directory.path).map(\.state), [.good, .good])
        _ = try CertificateAuthority.create(in: directory.path).issue(node: 1, in: directory.path)
        try expectEqual(CertificateSummary.list(in: directory.path).map(\.state), [.good, .good, .good, .good])
    }
}
