import DomainAccounts
package import DomainCore
import DomainDonors

/// Turns the rows of spreadsheets and bank statements into an organization's offline gifts and payments.
///
/// The service ``GiftImports`` handles two kinds of files, and each uploaded file is a ``GiftImport``:
///
/// - A *list of gifts* is booked as a whole, in batches, after staff have confirmed its preview. ``GiftImports``
///   describes the steps.
/// - In a *reconciled* bank statement, staff decide what each line is. ``StatementRow`` describes the reconciliation.
///
/// A line may be money that is already recorded or expected. ``MoneyMatcher`` finds that money for a list of gifts, and
/// ``BankBook`` for a reconciled statement. A ``LineDecision`` stores what staff decided, so that the same line in a
/// later file is not booked again.
///
/// Gifts and donor records belong to `DonorsCapability`, and an import writes them through `DonorBook`. Invoices,
/// deposits and promises belong to higher capabilities, which take part as a ``MoneyProvider``, a ``BankAccountKeeper``
/// or a ``PromiseProvider``. Each of those must also be a `DonorBookObserver`, because it is looked up among them.
///
/// ``ImportJob`` books or undoes an import, and ``ImportExpiry`` deletes an upload that was not confirmed.
///
/// In a column such as a gift's status, an import accepts the known words and asks about all others, because no list of
/// forbidden words is complete. A row can refund, void or replace the gift of an earlier import. The amount of a cheque
/// or of cash without refunds is corrected in place, so that the gift stays in its deposit.
package enum ImportsCapability: Capability {
    package static func register(in registry: inout ServiceRegistry) {
        let imports = GiftImports(context: registry[DonorDirectory.self].context)
        registry.add(imports, jobHandlers: imports.handlers)
    }

    package static let requestSubjects = [RequestSubject.Kind.giftImport, .changedImport].map {
        RequestSubjectRule(deletable: $0, at: ImportKeys.giftImport)
    }
}

extension RequestSubject.Kind {
    static let giftImport = RequestSubject.Kind(187)
    static let changedImport = RequestSubject.Kind(188, isPreexisting: true)
}

extension ActivityAction {
    static let giftsImported = ActivityAction("gifts-imported", "imported gifts")
    static let importUndone = ActivityAction("import-undone", "undid an import")
}
