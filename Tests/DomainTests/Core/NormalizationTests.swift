import Domain
import TestAssertions
import Testing

/// Stored keys and password hashes depend on these results. They are compared as bytes, because `==` normalizes.
@Suite struct NormalizationTests {
    @Test(arguments: [
        ("u\u{308}", "\u{FC}", "u\u{308}"),
        // A singleton, reordered marks, Hangul, a composition exclusion, and a compatibility character.
        ("\u{212B}", "\u{C5}", "A\u{30A}"),
        ("s\u{307}\u{323}", "\u{1E69}", "s\u{323}\u{307}"),
        ("\u{D558}\u{11AB}", "\u{D55C}", "\u{1112}\u{1161}\u{11AB}"),
        ("\u{958}", "\u{915}\u{93C}", "\u{915}\u{93C}"),
        ("\u{FB01}", "\u{FB01}", "\u{FB01}"),
    ])
    func normalFormsAreStable(text: String, composed: String, decomposed: String) {
        expectEqual(Array(text.composed.utf8), Array(composed.utf8))
        expectEqual(Array(text.decomposed.utf8), Array(decomposed.utf8))
    }

    @Test func addressKeysNormalizeOnlyTheDomain() {
        let address = FoldedAddress("JU\u{308}\u{212A}@BU\u{308}CHER.example")
        expectEqual(Array(address.text.utf8), Array("ju\u{308}\u{212A}@b\u{FC}cher.example".utf8))
    }

    @Test func searchTermsAreStable() {
        let folded = "CAF\u{C9} \u{130}\u{DF} \u{419} \u{304C} \u{D55C}".searchable
        expectEqual(Array(folded.utf8), Array("cafe iss \u{438} \u{304B}\u{3099} \u{1112}\u{1161}\u{11AB}".utf8))
    }
}
