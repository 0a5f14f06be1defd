import FoundationEssentials
import TestAssertions
import Testing

@testable import GalaServer

@Suite struct SocialSecretsTests {
    @Test func onlyStandardWebhooksSecretsAreRead() throws {
        let key = [UInt8](repeating: 7, count: 24)
        let encoded = Data(key).base64EncodedString()
        try expectEqual(SocialSecrets(text: Data(#"{"secrets": ["whsec_\#(encoded)"]}"#.utf8)).keys, [key])
        for text in ["", #"{"secrets": []}"#, #"{"secrets": ["whsec_AAAA"]}"#, #"{"secrets": ["\#(encoded)"]}"#] {
            expectThrows(SecretFile.Unusable.self, "\(text)") { try SocialSecrets(text: Data(text.utf8)) }
        }
        var violations: [Settings.Violation] = []
        expectEmpty(SocialSecrets.keys(in: "/nowhere", &violations))
        expectEqual(violations.map(\.description), ["dispatch.socialSecrets: /nowhere cannot be read"])
    }
}
