import API
import Foundation
import GalaCertificates
import TestAssertions
import Testing

@testable import GalaServer

@Suite final class CertificateChecksTests {
    private static let start = Date(timeIntervalSince1970: 1_800_000_000)
    private static let day = 86_400.0

    private let directory = FileManager.default.temporaryDirectory.appendingPathComponent("gala-\(UUID())").path

    init() throws {
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        try issue(in: "own", authorityDays: 400, nodeDays: 100)
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    private func issue(in folder: String, authorityDays: Int, nodeDays: Int) throws {
        var lifetimes = CertificateAuthority.Lifetimes()
        lifetimes.authorityDays = authorityDays
        lifetimes.nodeDays = nodeDays
        let path = "\(directory)/\(folder)"
        let authority = try CertificateAuthority.create(in: path, lifetimes: lifetimes, now: Self.start)
        _ = try authority.issue(node: 1, in: path, lifetimes: lifetimes, now: Self.start)
    }

    private func write(_ sources: [String], to target: String) throws {
        let texts = try sources.map { try String(contentsOfFile: "\(directory)/\($0)", encoding: .utf8) }
        try texts.joined(separator: "\n").write(toFile: "\(directory)/\(target)", atomically: false, encoding: .utf8)
    }

    /// Returns the checks that are not ok.
    private func findings(afterDays days: Double) throws -> [Problem] {
        let files = #""certificate": "\#(directory)/own/node-1.pem", "key": "\#(directory)/own/node-1.key""#
        let file = """
            {"cluster": {"id": "local"}, "data": {"directory": "data"},
             "node": {"id": 1, "listen": "127.0.0.1:7101", \(files), "authority": "\(directory)/own/ca.pem"},
             "http": {"listen": "127.0.0.1:7001", \(files)}, "security": {"accounts": "a.json", "tokenKeys": "k.json"}}
            """
        let configuration = try Configuration(Settings(file: Array(file.utf8), environment: [:], commandLine: [:]))
        let checks = CertificateChecks(configuration: configuration, now: Self.start + days * Self.day).all
        expectEqual(checks.prefix(3).map(\.name), ["node-certificate", "node-authority", "http-certificate"])
        return checks.filter { $0.status != .ok }.map { Problem(check: $0.name, status: $0.status.rawValue) }
    }

    @Test func anExpiryIsAWarningThirtyDaysBeforeAndThenAFailure() throws {
        try expectEqual(findings(afterDays: 69.9), [])
        for days in [70, 99.9] {
            try expectEqual(
                findings(afterDays: days),
                [
                    Problem(check: "node-certificate", status: "warning"),
                    Problem(check: "http-certificate", status: "warning"),
                ]
            )
        }
        try expectEqual(
            findings(afterDays: 100),
            [
                Problem(check: "node-certificate", status: "failed"),
                Problem(check: "http-certificate", status: "failed"),
            ]
        )
        expect(try findings(afterDays: 371).contains(Problem(check: "node-authority", status: "warning")))
        expect(try findings(afterDays: 400).contains(Problem(check: "node-authority", status: "failed")))
    }

    @Test func aCertificateThatIsNotValidYetFails() throws {
        expect(try findings(afterDays: -2).contains(Problem(check: "node-certificate", status: "failed")))
    }

    @Test func onlyTheAuthorityThatSignedTheCertificateCounts() throws {
        try issue(in: "old", authorityDays: 1, nodeDays: 1)
        try issue(in: "new", authorityDays: 4_000, nodeDays: 100)
        try write(["old/ca.pem", "own/ca.pem", "new/ca.pem"], to: "own/ca.pem")
        try expectEqual(findings(afterDays: 10), [])
        expect(try findings(afterDays: 400).contains(Problem(check: "node-authority", status: "failed")))
        try write(["new/ca.pem"], to: "own/ca.pem")
        try expectEqual(findings(afterDays: 10), [Problem(check: "node-authority", status: "failed")])
    }

    @Test func filesThatTheNodeCannotLoadFail() throws {
        try issue(in: "other", authorityDays: 400, nodeDays: 100)
        try write(["other/node-1.key"], to: "own/node-1.key")
        try expectEqual(
            findings(afterDays: 0),
            [
                Problem(check: "certificate-files", status: "failed"),
                Problem(check: "certificate-files", status: "failed"),
            ]
        )
        try write([], to: "own/node-1.pem")
        expect(try findings(afterDays: 0).contains(Problem(check: "node-certificate", status: "failed")))
    }
}

private struct Problem: Equatable {
    let check: String
    let status: String
}
