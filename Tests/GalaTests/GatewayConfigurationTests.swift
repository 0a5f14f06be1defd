import Domain
import FoundationEssentials
import Outbound
import TestAssertions
import Testing

@testable import GalaServer

@Suite struct GatewayConfigurationTests {
    private func gateway(_ settings: [String: String]) throws(InvalidConfiguration) -> Configuration.Gateway? {
        let base = [
            "cluster.id": "a", "node.id": "1", "node.listen": "127.0.0.1:1", "http.listen": "127.0.0.1:2",
            "data.directory": "d", "security.accounts": "a", "security.tokenKeys": "k",
        ]
        let all = base.merging(settings) { $1 }
        return try Configuration(try Settings(file: nil, environment: [:], commandLine: all)).gateway
    }

    @Test func noGatewayIsConfiguredWithoutAURL() throws { try expectNil(gateway([:])) }

    @Test func allSettingsAreRead() throws {
        let gateway = try gateway([
            "gateway.url": "https://api.stripe.com/", "gateway.secrets": "s", "gateway.currencies": "usd, EUR",
            "gateway.answerSeconds": "5", "gateway.cardPage": "https://pay.example.org/card",
            "gateway.methods": "iDEAL, card,ideal",
        ])
        expectEqual(gateway?.methods, [.ideal, .card])
        expectEqual(gateway?.cardPage, "https://pay.example.org/card")
        expectEqual(gateway?.url, "https://api.stripe.com")
        expectEqual(gateway?.answerSeconds, 5)
        expectEqual(gateway?.currencies?.map(\.code).sorted(), ["EUR", "USD"])
    }

    @Test(arguments: [
        (["gateway.url": "https://a"], "must be set together with gateway.url"),
        (["gateway.url": "http://a.example", "gateway.secrets": "s"], "must be https://HOST/PATH"),
        (["gateway.url": "https://a", "gateway.secrets": "s", "gateway.currencies": "DOLLAR"], "ISO 4217"),
        (["gateway.methods": "card,sepa_debit"], "only days later"),
        (["gateway.methods": "paypal"], "must include card"),
        (["gateway.methods": "card,cheque"], "must be a list of: card, link"),
        (["gateway.url": "https://a", "gateway.secrets": "s", "gateway.answerSeconds": "0"], "from 1 to 20"),
    ])
    func invalidSettingsAreReported(settings: [String: String], rule: String) {
        let error = expectThrows(InvalidConfiguration.self) { try gateway(settings) }
        expectEqual(error?.description.contains(rule), true)
    }

    @Test func secretsAreRead() throws {
        let secrets = try GatewaySecrets(text: Data(#"{"apiKey": "sk_a", "callbackSecrets": ["whsec_a"]}"#.utf8))
        expectEqual(secrets.apiKey, "sk_a")
        expectEqual(secrets.callbackSecrets, ["whsec_a"])
        for text in ["{}", #"{"apiKey": "", "callbackSecrets": ["a"]}"#, #"{"apiKey": "a", "callbackSecrets": []}"#] {
            expectThrows(SecretFile.Unusable.self) { try GatewaySecrets(text: Data(text.utf8)) }
        }
    }
}
