import DomainCore

/// What a value in a status, type or direction column says about its row.
enum ValueMeaning: Hashable {
    case gift
    /// The money has not arrived: failed, pending, pledged.
    case unpaid
    /// Something else: a ticket, a fee, a payout.
    case other
    /// A gift that has since been refunded.
    case returned
    case partlyReturned
    /// The row is itself a refund.
    case refund
    /// The amount has left the account, whatever its sign.
    case outgoing
    /// The words are not known, or conflict. Staff must say whether to include the row.
    case unknown
}

/// The folded words of statuses and types. Add only words with a single meaning: a missing word only causes a question,
/// but a wrong word books a wrong gift. Folded words are in lower case and have no accents.
enum ImportVocabulary {
    static func set(_ words: String) -> Set<String> { Set(words.split(separator: " ").map { String($0) }) }

    static let yes = set("yes y true 1 x ja wahr si verdadero oui vrai sim tak")
    static let no = set("no n false 0 nein falsch falso non faux nee nao nej nie none")
    static let paid = set(
        """
        paid completed complete succeeded success successful charged captured settled received cleared posted \
        deposited collected confirmed processed bezahlt abgeschlossen erfolgreich gebucht eingegangen erhalten pagado \
        pagada completado completada cobrado recibido paye payee termine valide reussi encaisse recu pagato \
        completato completata betaald voltooid geslaagd concluido betald
        """
    )
    static let incoming = set("credit cr crdt incoming income haben gutschrift eingang einnahme ingreso bij entrata")
    static let outgoing = set("debit dr dbit outgoing expense soll belastung ausgang ausgabe gasto af uscita")
    private static let gifts = set(
        """
        donation donations gift gifts contribution spende spenden geldspende einzelspende dauerspende spendenzahlung \
        don dons donacion donativo donazione donatie doacao
        """
    )
    /// Words that say how, or how often, somebody paid.
    private static let neutral = set(
        """
        ok payment charge subscription recurring regular monthly quarterly yearly annual weekly one time off once \
        onetime single general website mobile express checkout online offline live card cash cheque check ach bank \
        stripe paypal eventbrite individual zahlung umsatz einmalig monatlich paiement unique ponctuel mensuel de
        """
    )
    private static let unpaid = set(
        """
        failed failure declined denied rejected bounced cancelled canceled void voided pending abandoned unpaid \
        incomplete expired uncaptured requires pledge pledged overdue scheduled blocked storniert fehlgeschlagen \
        abgelehnt ausstehend offen vorgemerkt abgebrochen cancelado cancelada fallido rechazado pendiente annule \
        annulee echoue echec refuse attente impaye fallito annullato rifiutato mislukt geannuleerd verlopen pendente
        """
    )
    private static let returned = set(
        """
        refunded reversed returned erstattet zuruckerstattet zuruckgezahlt reembolsado devuelto rembourse remboursee \
        rimborsato terugbetaald estornado
        """
    )
    private static let refunds = set(
        """
        refund refunds chargeback erstattung ruckerstattung ruckzahlung rucklastschrift ruckbuchung reembolso \
        devolucion remboursement rimborso terugbetaling
        """
    )
    private static let others = set(
        """
        ticket tickets seat seats admission merchandise raffle auction fee fees payout withdrawal conversion interest \
        loan invoice rent eintritt gebuhr gebuhren auszahlung zinsen rechnung miete darlehen umbuchung sachspende \
        billet billets billetterie facture loyer interets factura alquiler intereses biglietto
        """
    )
    /// Words that mean something only as a type. In a note, they are ordinary words.
    private static let otherTypes = set("hold memo cart free test authorization purchase sale registration")
    private static let doubtful = set("disputed dispute reversal membership dues storno mitgliedsbeitrag cotisation")
    private static let partly = set("partly partially partial part teilweise parcialmente partiellement")
    private static let negations = set("not no non nicht pas niet nao")
    private static let phrases: [String: ValueMeaning] = [
        "charged back": .returned, "paid out": .unknown, "debit card": .unknown, "in kind": .other,
        "bank deposit to pp account": .other, "bank charge": .other,
    ]

    /// Returns the meaning of a cell. It is unknown if the words conflict, as in `Ticket and donation` or `Refund
    /// failed`.
    static func meaning(of words: [String]) -> ValueMeaning {
        if let known = phrases[words.joined(separator: " ")] { return known }
        let has = { (set: Set<String>) in words.contains(where: set.contains) }
        if has(negations) { return words.count == 2 && paid.contains(words[1]) ? .unpaid : .unknown }
        if has(returned) || has(refunds) {
            if has(unpaid) || has(others) || has(doubtful) { return .unknown }
            return has(returned) ? (has(partly) ? .partlyReturned : .returned) : .refund
        }
        if has(unpaid) { return has(paid) || words == ["pledge", "payment"] ? .unknown : .unpaid }
        if has(others) || has(otherTypes) { return has(gifts) || has(paid) ? .unknown : .other }
        if words.count == 1, has(outgoing) { return .outgoing }
        let isGift = words.allSatisfy { word in [paid, incoming, gifts, neutral].contains { $0.contains(word) } }
        return isGift && !words.isEmpty ? .gift : .unknown
    }

    private static let warnings = [unpaid, returned, refunds, others, doubtful].reduce(Set<String>()) { $0.union($1) }

    /// Returns the word in a free text that suggests that its row is not a gift. Only the first six words count.
    static func warning(in words: [String]) -> String? {
        if let word = words.prefix(6).first(where: warnings.contains) { return word }
        guard words.count > 1 else { return nil }
        if words == ["in", "kind"] { return "in kind" }
        if negations.contains(words[0]), words.prefix(3).contains(where: paid.contains) { return "not paid" }
        return words[1] == "x" && Int(words[0]) != nil ? "1 x" : nil
    }
}

/// A 64-bit FNV-1a hash that links the rows and values of one organization's files. It is persisted.
func importHash(_ text: String) -> UInt64 { importHash(bytes: text.utf8) }

func importHash(bytes: some Sequence<UInt8>) -> UInt64 {
    bytes.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
}
