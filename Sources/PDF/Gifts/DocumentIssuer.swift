/// The organization that a receipt or statement comes from.
package struct DocumentIssuer: Hashable, Sendable {
    /// The legal name.
    package let name: String
    /// The address, the charity or tax number, and the contact address.
    package let lines: [String]

    package init(name: String, lines: [String]) {
        self.name = name
        self.lines = lines
    }

    /// Returns the letterhead: the issuer's if there is one, and otherwise the platform's.
    static func letterhead(_ issuer: DocumentIssuer?, or platform: String) -> [Block] {
        guard let issuer else { return [.sign(DocumentText(written: platform)), .space(44)] }
        let lines = issuer.lines.map {
            Block.paragraph(DocumentText(written: $0), TextStyle(9.5, colour: .soft), .left)
        }
        return [.sign(DocumentText(written: issuer.name)), .space(6)] + lines + [.space(30)]
    }
}

/// How a gift reached an organization outside the platform.
package enum OfflinePaymentMethod: Hashable, Sendable {
    case cash
    case cheque
    case transfer
    case other

    /// Nil for ``other``, which says nothing.
    func name(in language: DocumentLanguage) -> String? {
        let names: (cash: String, cheque: String, transfer: String) =
            switch language {
            case .english: ("Cash", "Cheque", "Bank transfer")
            case .german: ("Bargeld", "Scheck", "Überweisung")
            case .spanish: ("Efectivo", "Cheque", "Transferencia")
            case .french: ("Espèces", "Chèque", "Virement")
            }
        return switch self {
        case .cash: names.cash
        case .cheque: names.cheque
        case .transfer: names.transfer
        case .other: nil
        }
    }
}
