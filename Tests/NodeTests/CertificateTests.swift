import Foundation
import GalaNode
import NIOSSL
import TestAssertions
import Testing

@testable import GalaCertificates

/// Certificates of a cluster.
@Suite struct CertificateTests {
    @Test func generatingCertificatesIsIdempotent() throws {
        let directory = TemporaryDirectory()
        let first = try CertificateAuthority.create(in: directory.path)
        let files = try first.issue(node: 5, hosts: ["gala.example", "10.0.0.7"], in: directory.path)
        let before = try files.contents()
        let second = try CertificateAuthority.create(in: directory.path)
        try expectEqual(second.issue(node: 5, hosts: ["gala.example", "10.0.0.7"], in: directory.path), files)
        try expectEqual(files.contents(), before)
    }

    @Test func onlyTheOwnerMayReadTheFiles() throws {
        let directory = TemporaryDirectory()
        let files = try CertificateAuthority.create(in: directory.path).issue(node: 5, in: directory.path)
        for path in [files.certificate, files.key, files.authority, "\(directory.path)/ca.key"] {
            let attributes = try FileManager.default.attributesOfItem(atPath: path)
            expectEqual(attributes[.posixPermissions] as? Int, 0o600)
        }
    }

    @Test func aCertificateNamesItsNodeThisMachineAndTheRequestedHosts() throws {
        let directory = TemporaryDirectory()
        let authority = try CertificateAuthority.create(in: directory.path)
        let files = try authority.issue(node: 5, hosts: ["gala.example"], in: directory.path)
        let certificate = try require(try NIOSSLCertificate.fromPEMFile(files.certificate).first)
        let names = NodeCertificate.hostNames(in: try certificate.toDERBytes())
        expectEqual(names, ["node-5", "localhost", "gala.example"])
        expectEmpty(NodeCertificate.hostNames(in: [1, 2, 3]))
    }

    @Test func filesThatCannotBeUsedAreNamed() throws {
        let directory = TemporaryDirectory()
        let authority = try CertificateAuthority.create(in: directory.path)
        let one = try authority.issue(node: 1, in: directory.path)
        let two = try authority.issue(node: 2, in: directory.path)
        let good = CertificateFileCheck.faults(certificate: one.certificate, key: one.key, authority: one.authority)
        expectEqual(good, [])
        let mixed = CertificateFileCheck.faults(certificate: one.certificate, key: two.key, authority: one.authority)
        expectEqual(mixed.map(\.file), [.key])
        expectEqual(mixed.map(\.rule), ["\(two.key) does not belong to the certificate in \(one.certificate)"])
        let none = CertificateFileCheck.faults(certificate: one.key, key: "\(directory.path)/none", authority: one.key)
        expectEqual(none.map(\.file), [.certificate, .key, .authority])
    }

    @Test func aCertificateIsReissuedIfItExpiresSoonOrHasOtherNamesOrAnotherAuthority() throws {
        let directory = TemporaryDirectory()
        let now = Date()
        let authority = try CertificateAuthority.create(in: directory.path)
        let files = try authority.issue(node: 5, in: directory.path, now: now)
        let first = try files.contents()
        _ = try authority.issue(node: 5, in: directory.path, now: now + 790 * 86_400)
        let kept = try files.contents()
        expectEqual(kept, first)
        _ = try authority.issue(node: 5, in: directory.path, now: now + 800 * 86_400)
        let second = try files.contents()
        expectComparison(second.certificate, !=, first.certificate)
        expectComparison(second.key, !=, first.key)
        _ = try authority.issue(node: 5, hosts: ["other.example"], in: directory.path, now: now)
        let third = try files.contents()
        expectComparison(third.certificate, !=, second.certificate)
        let other = try CertificateAuthority.create(in: directory.path + "/other")
        _ = try other.issue(node: 5, hosts: ["other.example"], in: directory.path, now: now)
        try expectComparison(files.contents().certificate, !=, third.certificate)
    }

    @Test func anIncompleteAuthorityIsNotReplaced() throws {
        for lost in ["ca.key", "ca.pem"] {
            let directory = TemporaryDirectory()
            _ = try CertificateAuthority.create(in: directory.path)
            try FileManager.default.removeItem(atPath: "\(directory.path)/\(lost)")
            expectThrows(CertificateError.incomplete("\(directory.path)/\(lost)")) {
                try CertificateAuthority.create(in: directory.path)
            }
        }
    }

    @Test func theListShowsWhetherEachCertificateIsUsable() throws {
        let directory = TemporaryDirectory()
        let now = Date(timeIntervalSince1970: Date().timeIntervalSince1970.rounded(.down))
        let path = directory.path
        let authority = try CertificateAuthority.create(in: path, now: now - 900 * 86_400)
        _ = try authority.issue(node: 1, hosts: ["10.0.0.7", "fd00::7"], in: path, now: now)
        _ = try authority.issue(node: 2, in: path, now: now - 800 * 86_400)
        _ = try authority.issue(node: 3, in: path, now: now - 830 * 86_400)
        _ = try authority.issue(node: 4, in: path, now: now + 86_400)
        let other = try CertificateAuthority.create(in: path + "/other")
        _ = try other.issue(node: 5, in: path, now: now)
        let keyless = try authority.issue(node: 6, in: path, now: now)
        try FileManager.default.removeItem(atPath: keyless.key)
        try Data("nothing".utf8).write(to: URL(filePath: path + "/node-7.pem"))

        let found = try CertificateSummary.list(in: path, now: now)
        expectEqual(found.map(\.file), ["ca.pem"] + (1...7).map { "node-\($0).pem" })
        expectEqual(found.map(\.state), [.good, .good, .ending, .expired, .early, .foreign, .keyless, .unreadable])
        expectEqual(found.map { $0.daysLeft(now: now) }, [2_750, 825, 25, -5, 826, 825, 825, nil])
        expectEqual(found[1].names, ["node-1", "localhost", "127.0.0.1", "10.0.0.7", "fd00::7"])
        expectEmpty(found[7].names)
    }

    @Test func ofSeveralCertificatesInAFileTheOneThatExpiresFirstCounts() throws {
        let directory = TemporaryDirectory()
        let path = directory.path
        let now = Date(timeIntervalSince1970: 1_800_000_000)
        let authority = try CertificateAuthority.create(in: path, now: now)
        let node = try authority.issue(node: 1, in: path, now: now)
        let chain = try [node.certificate, path + "/ca.pem"].map { try String(contentsOfFile: $0, encoding: .utf8) }
        try Data((chain[1] + chain[0]).utf8).write(to: URL(filePath: path + "/chain.pem"))
        let end = try require(CertificateSummary.end(ofFile: node.certificate))
        expectEqual(CertificateSummary.end(ofFile: path + "/chain.pem"), end)
        try expectComparison(require(CertificateSummary.end(ofFile: path + "/ca.pem")), >, end)
        try Data("nothing".utf8).write(to: URL(filePath: path + "/none.pem"))
        expectNil(CertificateSummary.end(ofFile: path + "/none.pem"))
        expectNil(CertificateSummary.end(ofFile: path + "/missing.pem"))
    }

    @Test func thereIsNoListWithoutAnAuthority() {
        let directory = TemporaryDirectory()
        expectThrows(CertificateError.self) { try CertificateSummary.list(in: directory.path) }
    }
}
