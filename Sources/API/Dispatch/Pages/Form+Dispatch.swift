import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import KVStore

/// Readers for the fields that the dispatch pages share.
extension Form {
    /// Reads an amount that may be 0, such as a fee or a tip.
    mutating func fee(_ name: String, _ label: String, in currency: Currency) -> Int64? {
        guard let amount = amount(name, label, in: currency, allowingZero: true) else { return nil }
        guard BillPrices.fees.contains(amount) else {
            refuse(
                name,
                label,
                tr("Please enter at most \(MoneyText.short(Money(BillPrices.fees.upperBound, currency))).")
            )
            return nil
        }
        return amount
    }

    mutating func requiredAmount(_ name: String, _ label: String, in currency: Currency) -> Int64 {
        if text(name) == nil { refuse(name, label, tr("Please fill this in.")) }
        return amount(name, label, in: currency) ?? 1
    }

    /// Reads a currency code in either case.
    mutating func currency(_ name: String) -> Currency {
        if let code = text(name) { put(code.uppercased(), for: name) }
        return required(name, tr("Currency"), .currency)
    }

    /// Reads a decimal number with a point or a comma and an optional unit, such as `8,1 %`.
    ///
    /// - Returns: The number times 10 to the power of `digits`.
    mutating func decimal(_ name: String, _ label: String, _ range: ClosedRange<Int>, digits: Int, unit: String) -> Int?
    {
        guard let text = text(name) else { return nil }
        let parts = text.lowercased().replacing(unit, with: "").trimmed
            .split(omittingEmptySubsequences: false) { $0 == "." || $0 == "," }
        let fraction = parts.count == 2 ? parts[1] : ""
        if parts.count <= 2, fraction.count <= digits, parts.contains(where: { !$0.isEmpty }),
            let value = Int(parts[0] + fraction + String(repeating: "0", count: digits - fraction.count)),
            range.contains(value)
        {
            return value
        }
        let least = DispatchText.decimal(range.lowerBound, digits: digits)
        let most = DispatchText.decimal(range.upperBound, digits: digits)
        let advice =
            digits == 0
            ? tr("Please enter a whole number from \(least) to \(most).")
            : tr("Please enter a number from \(least) to \(most).")
        refuse(name, label, advice)
        return nil
    }

    /// Reads words that are separated by commas or semicolons, without repetitions.
    mutating func skills(_ name: String, _ label: String) -> [String] {
        var words: [String] = []
        for part in (text(name) ?? "").split(whereSeparator: { $0 == "," || $0 == ";" || $0.isNewline }) {
            let word = String(part).trimmed
            if !word.isEmpty, !words.contains(word) { words.append(word) }
        }
        let count = MatchingLimits.skills.upperBound
        let length = MatchingLimits.skillCharacters.upperBound
        if words.count > count || words.contains(where: { $0.count > length }) {
            refuse(
                name,
                label,
                tr("Please enter at most \(count) skills of up to \(length) characters, separated by commas.")
            )
        }
        return words
    }

    /// Reads the time zone in which the form's times are meant. A browser without JavaScript may leave it empty.
    mutating func timeZone(_ name: String) -> String {
        guard let zone = text(name) else { return "UTC" }
        if let name = LocalTime.zoneName(zone) { return name }
        refuse(name, tr("Time zone"), tr("Please enter a name such as Europe/Berlin."))
        return "UTC"
    }

    /// The form's input as the fingerprint of an idempotency key.
    var fingerprint: JSONInput {
        .object(hidden.filter { $0.name != Self.waitedSeconds }.map { .init(name: $0.name, value: .string($0.value)) })
    }

    /// The field in which `steps.js` sends the time since the tap. It differs among the copies of one submission.
    static let waitedSeconds = "waitedSeconds"
}

extension PageCall {
    /// Runs the form's operation once, and returns the page that `next` chooses. While the outcome is unknown, it
    /// returns a page that submits the form again.
    func submit(
        _ endpoint: Endpoint,
        _ operation: (RequestKey) async throws -> IdempotentResult,
        then next: (RecordedResponse) async throws -> String
    ) async throws -> PageReply {
        let key = try key(for: endpoint, choosing: form.fingerprint)
        do {
            return .redirect(try await next(runIdempotent { try await operation(key) }))
        } catch TransactionError.unknown {
            let lead = tr("Check again in a moment. It will not be done twice.")
            return ConfirmingView(tr("We are confirming this"), lead, self).reply
        }
    }
}
