import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling

@Test(
    arguments: [
        ("Bearer a.b", "a.b"), ("bearer a", "a"), ("BEARER  a ", "a"), (" Bearer a", "a"), ("Bearer", nil),
        ("Bearer ", nil), ("Bearera", nil), ("Bearer a b", nil), ("Basic a", nil), ("\"earer a", nil), ("", nil),
    ] as [(String, String?)]
)
func theTokenIsParsedAfterItsScheme(header: String, token: String?) {
    expectEqual(Authentication.bearerToken(in: header.utf8).map { String(Substring($0)) }, token)
}
