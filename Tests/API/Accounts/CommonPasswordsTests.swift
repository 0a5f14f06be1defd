import TestAssertions
import Testing

@testable import APIRequestHandling

@Suite struct CommonPasswordsTests {
    @Test func theEmbeddedListIsCompleteAndOmitsItsCredit() {
        expectEqual(CommonPasswords.all.count, 12_369)
        expect(CommonPasswords.contains("Password"))
        expect(CommonPasswords.contains("broderick"))
        expect(!CommonPasswords.contains("# MIT License"))
    }
}
