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
