extension Transfer {
    /// The kind of a transfer as the API names it.
    ///
    /// ``Kind`` is public and cannot gain cases. The transfers of orders and associates are therefore stored as sales
    /// with a ``Label``, and the API shows the label in place of the kind.
    package struct NamedKind: Hashable, Sendable, CaseIterable {
        package let kind: Kind
        /// The transfer's label if the API shows it in place of the kind, and otherwise nil.
        package let label: Label?

        /// The stored kind of the transfers that are named by their label.
        package static let labelledKind = Kind.ticketSale

        package static let allCases =
            Kind.allCases.map { NamedKind($0, nil) }
            + (Label.orderParts + [.associateRepayment]).map { NamedKind(labelledKind, $0) }

        init(_ kind: Kind, _ label: Label?) {
            self.kind = kind
            self.label = kind == Self.labelledKind ? label : nil
        }

        package var name: String { label?.name ?? kind.name }

        /// Returns the name of a label that qualifies this kind, such as `write-off` or `order-tax-refund`.
        fileprivate func qualifier(_ label: Label?) -> String? {
            guard let label, self.label == nil else { return nil }
            return label.isOrderPart ? "\(label.name)-\(kind.name)" : label.name
        }
    }

    package var namedKind: NamedKind { NamedKind(kind, label) }

    /// The label's name in the API. Nil if there is no label, or if the API shows the label as the kind.
    package var labelName: String? { namedKind.qualifier(label) }
}

extension Transfer.Label {
    package var isOrderPart: Bool { Self.orderParts.contains(self) }
}

extension LedgerEntry {
    package var namedKind: Transfer.NamedKind { Transfer.NamedKind(kind, label) }

    /// See ``Transfer/labelName``.
    package var labelName: String? { namedKind.qualifier(label) }

    /// Whether ``reference`` is the id of an order.
    package var refersToOrder: Bool { namedKind.label?.isOrderPart == true }

    /// Whether ``reference`` is the id of a refund.
    package var refersToRefund: Bool { kind == .refund && label?.isOrderPart != false }
}
