extension NoticeArgument {
    /// Selects one of a template's variants. Earlier releases ignore it, and show the template's own text.
    package static func variant(_ name: String) -> NoticeArgument {
        NoticeArgument(Notice.variantArgument, .text(name))
    }
}

extension Notice {
    static let variantArgument = "variant"

    /// Returns the template with another text for a case in which its own would be untrue. Clients see the same kind.
    package func adding(variant name: String, _ words: [Language: Translation]) -> Notice {
        var notice = self
        notice.variants[name] = words
        return notice
    }

    /// Returns the text of the variant that the arguments select, or else the template's own.
    func words(in language: Language, for facts: [NoticeArgument]) -> Translation {
        guard case .text(let name)? = facts.first(where: { $0.name == Self.variantArgument })?.value,
            let variant = variants[name]
        else { return words(in: language) }
        return variant[language] ?? variant[.english] ?? words(in: language)
    }
}
