internal import DomainCore

/// What a line says about its payer and purpose.
struct LineFacts {
    private static let bankWords = ImportVocabulary.set(
        """
        gift donation spende don cash cheque cheques check chq deposit credit counter branch paid paying in at from \
        ref reference transfer payment faster payments standing order bank giro bgc fpi sto so ft tfr ach bacs sepa \
        mobile post office einzahlung bareinzahlung gutschrift dauerauftrag virement vir remise transferencia
        """
    )
    private static let months = ImportVocabulary.set(
        """
        jan feb mar apr may jun jul aug sep sept oct nov dec january february march april june july august september \
        october november december
        """
    )
    private static let invoiceWords = ImportVocabulary.set("inv invoice rechnung facture factura")
    private static let numberWords = ImportVocabulary.set("no nr number")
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

    /// The payer without the numbers and months that change with each transfer. Nil for a text such as `CASH DEPOSIT`.
    /// Stored digests depend on it.
    var payer: String? {
        let words = (entry.donor?.name ?? description ?? "").searchWords
        let plain = words.filter { !$0.contains(where: \.isNumber) }
        let own = plain.indices.filter { !Self.bankWords.contains(plain[$0]) }
        guard own.contains(where: { !Self.months.contains(plain[$0]) }) else { return nil }
        if let donor = entry.donor { return donor.identity }
        // Jan and May are also names.
        let dates = own.dropFirst(2).filter { Self.months.contains(plain[$0]) }
        return plain.indices.filter { !dates.contains($0) }.map { plain[$0] }.joined(separator: " ")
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
