import DomainCore
import DomainDonors

/// What a line says about its payer and purpose. The matching of lines with donors and with recorded money uses these
/// facts.
struct LineFacts {
    private static let bankWords = ImportVocabulary.set(
        """
        gift donation spende don cash cheque cheques check chq deposit credit counter branch paid paying in at from \
        ref reference transfer payment faster payments standing order bank giro bgc fpi sto so ft tfr ach bacs sepa \
        mobile post office einzahlung bareinzahlung gutschrift dauerauftrag virement vir remise transferencia
        """
    )
    /// These words and ``bankWords`` describe a way of paying in, and do not name a payer.
    private static let channelWords = ImportVocabulary.set(
        "remote online electronic atm teller edeposit id number no cr"
    )
    private static let months = ImportVocabulary.set(
        """
        jan feb mar apr may jun jul aug sep sept oct nov dec january february march april june july august september \
        october november december
        """
    )
    private static let invoiceWords = ImportVocabulary.set("inv invoice rechnung facture factura")
    private static let numberWords = ImportVocabulary.set("no nr number")
    /// These words, and those for refunds and failures in ``ImportVocabulary``, mark money that is returned.
    private static let returnWords = ImportVocabulary.set(
        "bounce nsf return reversal rtd unpd retoure ruckscheck storno"
    )
    /// Words that mark card purchases, direct debits, standing orders and bank charges. Refunds are not paid in these
    /// ways. The word `fee` counts only in a pair, because a refund may be that of a fee for a dinner.
    private static let expenseWords = ImportVocabulary.set(
        """
        card pos visa mastercard contactless purchase dd directdebit standingorder charge charges kartenzahlung \
        lastschrift basislastschrift folgelastschrift dauerauftrag entgelt carte prelevement tarjeta monthlyfee \
        accountfee bankfee servicefee maintenancefee transactionfee overdraftfee wirefee
        """
    )
    /// Banks' codes for such expenses. Some are also names or common words, so a code counts only as a whole cell.
    private static let expenseCodes = ImportVocabulary.set("deb vis so sto dd ddr chg fee fees")
    private static let maxWordsOfName = 8

    let entry: OfflineGiftEntry
    var description: String?
    var transactionID: String?
    /// The first of ``ImportCandidate/contents``.
    var content: DonorDigest?
    /// The donor whom earlier lines of this payer belong to.
    var knownDonor: DonorID?

    var day: Int { entry.date.daysSince1970 }
    var isFromGateway: Bool { transactionID.map(TransactionSlots.isFromGateway) ?? false }

    /// The stated donor, or else each run of two or three words in the description that may be a name.
    var possibleDonors: [ContactDetails] {
        if let donor = entry.donor { return [donor] }
        let runs = (description ?? "").searchWords.split {
            $0.contains(where: \.isNumber) || Self.bankWords.contains($0)
        }
        var names: [ContactDetails] = []
        for run in runs.prefix(3).map({ Array($0.prefix(Self.maxWordsOfName)) }) {
            for length in 2...3 where length <= run.count {
                for start in 0...run.count - length {
                    names.append(ContactDetails(name: run[start..<start + length].joined(separator: " ")))
                }
            }
        }
        return names
    }

    /// All words of the line.
    var words: [String] {
        [entry.donor?.name, entry.reference, entry.note, description].flatMap { $0?.searchWords ?? [] }
    }

    /// The payer without the numbers and months that change with each transfer. Nil for a text such as `CASH DEPOSIT`.
    /// Stored digests depend on it.
    var payer: String? {
        let named = (entry.donor?.name ?? description ?? "").searchWords
        let plain = named.filter { !$0.contains(where: \.isNumber) }
        let own = plain.indices.filter { !Self.bankWords.contains(plain[$0]) }
        guard own.contains(where: { !Self.months.contains(plain[$0]) && !Self.channelWords.contains(plain[$0]) }) else {
            return nil
        }
        // Jan and May are also names.
        let dates = own.dropFirst(2).filter { Self.months.contains(plain[$0]) }
        let name = entry.donor.map { [$0.identity] } ?? plain.indices.filter { !dates.contains($0) }.map { plain[$0] }
        let numbers = words.filter { Self.isMemberNumber($0) && $0.first?.isLetter == true }
        return (name + numbers).joined(separator: " ")
    }

    /// The words that may tell one payment from another.
    var ownWords: Set<String> {
        Set(words.filter { $0.count > 2 && !$0.contains(where: \.isNumber) })
            .subtracting(Self.bankWords).subtracting(Self.channelWords).subtracting(Self.months)
    }

    var mentionsReturn: Bool {
        words.contains { word in
            Self.returnWords.contains(word)
                || [.refund, .returned, .unpaid].contains(ImportVocabulary.meaning(of: [word]))
        }
    }

    /// Whether the line looks like a purchase, a direct debit, a standing order or a charge, and so is not a refund.
    var mentionsExpense: Bool {
        let lastCell = description?.split(separator: " · ").last ?? ""
        return Self.hasExpenseWord(words) || Self.isExpenseType(String(lastCell))
    }

    /// Returns whether a cell of a bank's column of types, such as `DEB` or `Card payment`, marks an expense.
    static func isExpenseType(_ cell: String) -> Bool {
        expenseCodes.contains(cell.searchWords.joined()) || hasExpenseWord(cell.searchWords)
    }

    private static func hasExpenseWord(_ words: [String]) -> Bool {
        (words + zip(words, words.dropFirst()).map { $0 + $1 }).contains(where: expenseWords.contains)
    }

    /// The payer and the purpose, because a payer may have a standing order for each cause. Stored digests depend on
    /// this text.
    var regularPayment: String? {
        let all = words
        // A bare number that follows another belongs to a date or a time, as in `01/10/26 0213`.
        let kept = zip(all, [""] + all).filter { word, previous in
            !word.allSatisfy(\.isNumber) || previous.last?.isNumber != true
        }
        return payerAndPurpose(from: kept.map(\.0))
    }

    /// Like ``regularPayment``, for the digests that were stored below level 8.
    var standingOrder: String? { payerAndPurpose(from: words) }

    private func payerAndPurpose(from words: [String]) -> String? {
        let lasting = words.filter {
            $0.contains(where: \.isNumber) ? Self.isMemberNumber($0) : !Self.months.contains($0)
        }
        return payer.map { ([$0] + lasting).joined(separator: " ") }
    }

    static func isYear(_ word: String) -> Bool { word.count == 4 && Int(word).map((1990...2099).contains) == true }

    /// Returns whether a word, such as `D0047`, may distinguish namesakes. A bank's own numbers are longer.
    private static func isMemberNumber(_ word: String) -> Bool {
        let label = String(word.prefix(while: \.isLetter))
        let digits = word.dropFirst(label.count)
        guard digits.allSatisfy(\.isNumber), !months.contains(label), !invoiceWords.contains(label) else {
            return false
        }
        return ((label.isEmpty ? 3 : 1)...5).contains(digits.count) && !isYear(word)
    }

    /// The numbers in texts such as `INV-000012`, `inv12`, `Invoice no. 12` and `Paddle 113`.
    var codes: [MoneyItem.Code] {
        let words = [entry.reference, entry.note, description].flatMap { $0?.searchWords ?? [] }
            .filter { !Self.numberWords.contains($0) }
        return zip(words, words.dropFirst() + [""]).compactMap { word, next -> MoneyItem.Code? in
            let label = String(word.prefix(while: \.isLetter))
            guard let number = label == word ? UInt64(next) : UInt64(word.dropFirst(label.count)) else { return nil }
            return Self.invoiceWords.contains(label) ? .invoice(number) : label == "paddle" ? .paddle(number) : nil
        }
    }
}

extension ImportedPayment {
    var facts: LineFacts { LineFacts(entry: entry, description: description, transactionID: transactionID) }
}
