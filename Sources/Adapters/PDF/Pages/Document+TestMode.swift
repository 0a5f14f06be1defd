extension Document {
    /// Returns the document with a notice that no real money was paid: above each part, and in every page's footer.
    package func markedAsTest() -> Document {
        let notice = language.testNotice
        var marked = self
        marked.title = "\(title) - \(notice)"
        marked.foot = "\(DocumentText(own: notice)) · \(foot)"
        marked.parts = parts.map {
            [.paragraph(DocumentText(own: notice), .heading), .space(6), .rule(), .space(18)] + $0
        }
        return marked
    }
}

extension DocumentLanguage {
    package var testNotice: String {
        switch self {
        case .english: "Test: no real money was paid"
        case .german: "Test: Es wurde kein echtes Geld gezahlt"
        case .spanish: "Prueba: no se ha pagado dinero real"
        case .french: "Test : aucun argent réel n’a été versé"
        }
    }
}
