import Domain
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling

/// The cache is keyed by part of a token, but a hit requires the whole token to match.
@Suite struct VerifiedTokensTests {
    private let tokens = VerifiedTokens()
    private let caller = Caller(id: "7", roles: .donor)

    private func isKnown(_ token: String) -> Bool { tokens.known(token, now: 0) != nil }

    private func isKnown(field: String) -> Bool {
        var field = field
        return field.withUTF8 { tokens.known(field: UnsafeRawBufferPointer($0)) } != nil
    }

    @Test func onlyAnIdenticalTokenHitsTheCache() {
        tokens.remember("header.claims.signature", caller, until: 10, now: 0)
        expect(isKnown("header.claims.signature"))
        for other in [
            "headers.claims.signature", "Header.claims.signature", "header.claims.signaturf", "signature", "",
        ] {
            expect(!isKnown(other))
        }
        expect(isKnown(field: "Bearer header.claims.signature"))
        for other in ["bearer header.claims.signature", "Basic! header.claims.signature", "header.claims.signature"] {
            expect(!isKnown(field: other))
        }
    }

    @Test func expiredTokensMissTheCache() {
        tokens.remember("header.claims.signature", caller, until: 10, now: 0)
        expectEqual(tokens.known("header.claims.signature", now: 9)?.caller, caller)
        expectNil(tokens.known("header.claims.signature", now: 10))
    }

    @Test func aCollidingTokenReplacesTheEarlierOne() {
        tokens.remember("first.claims.signature", caller, until: 10, now: 0)
        tokens.remember("other.claims.signature", caller, until: 10, now: 0)
        expect(!isKnown("first.claims.signature"))
        expect(isKnown("other.claims.signature"))
    }
}
