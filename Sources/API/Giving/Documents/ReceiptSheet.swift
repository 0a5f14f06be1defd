package import APISiteServices
import PDF

/// The texts of a receipt's PDF file, so that its page shows the same.
package struct ReceiptSheet: Sendable {
    package struct Fact: Sendable {
        package let label: String
        package let value: String
    }

    package let language: String
    package let cancellation: String?
    package let issuer: String
    package let issuerLines: [String]
    package let logo: String?
    package let heading: String
    package let facts: [Fact]
    package let notes: [String]
    package let signatory: String?

    package init(_ receipt: Receipt, in wanted: Language, _ platform: Platform) {
        let shown = receipt.language(for: wanted)
        let printed = receipt.receipt(in: shown, on: platform.letterheads.withoutLogo(receipt.issuer, in: shown))
        language = shown.rawValue
        cancellation = printed.marks.cancellation(in: shown)
        issuer = printed.letterhead.name
        issuerLines = printed.letterhead.lines
        logo = receipt.issuer.logo?.path
        heading = printed.title(in: shown)
        facts = printed.facts(in: shown).map { Fact(label: $0, value: $1) }
        notes = printed.notes(in: shown)
        signatory = printed.terms.signatory
    }
}
