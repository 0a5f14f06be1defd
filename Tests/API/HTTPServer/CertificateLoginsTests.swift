import APISharedServices
import FoundationEssentials
import TestAssertions
import Testing

@testable import EtcdGateway

struct CertificateLoginsTests {
    private let logins = CertificateLogins()

    @Test func anOpenConnectionWarnsInItsCertificatesLastMonth() {
        expectNil(logins.check(now: day(0)))
        logins.didLogIn(apiKey: 7, expiry: day(825), from: "192.0.2.1", now: day(0))
        expectEqual(logins.check(now: day(794))?.status, .ok)
        expectEqual(logins.check(now: day(795))?.status, .warning)
        expectEqual(
            logins.check(now: day(826))?.detail.contains("api-key-7, used from 192.0.2.1, expired at 1972"),
            true
        )
        logins.forget(apiKey: 7)
        expectNil(logins.check(now: day(826)))
    }

    @Test func aRenewalEndsTheWarningOnceNoClientHasTheOldCertificate() {
        logins.didLogIn(apiKey: 7, expiry: day(10), from: "192.0.2.1", now: day(0))
        logins.didLogIn(apiKey: 7, expiry: day(825), from: "192.0.2.2", now: day(1))
        expectEqual(logins.check(now: day(2))?.status, .warning)
        logins.didClose(apiKey: 7, expiry: day(10), now: day(2))
        expectEqual(logins.check(now: day(2))?.status, .ok)
    }

    @Test func anUnusedCertificateCountsForADay() {
        logins.didLogIn(apiKey: 7, expiry: day(10), from: "192.0.2.1", now: day(0))
        logins.didClose(apiKey: 7, expiry: day(10), now: day(3))
        expectEqual(logins.check(now: day(3.9))?.status, .warning)
        expectNil(logins.check(now: day(4)))
    }

    private func day(_ number: Double) -> Date { Date(timeIntervalSince1970: number * 86_400) }
}
