package import APIPageFramework
package import APISiteServices
import KVStore

extension Platform {
    /// Returns a reader of an event's gifts. It checks no permission.
    package func gifts(to event: Event, _ details: GiftDetails) async throws -> GiftReader {
        try await GiftReader(
            of: event.organizationID,
            event: event.id,
            in: services.database.snapshot(),
            details: details
        )
    }
}

extension ReceivedGift {
    package var voidReason: String { offline?.payment.bouncedOn == nil ? "removed" : "bounced" }

    package static let erasedDonorText = "Deleted account"

    /// The donor's name as organizers see it, or a label that says why there is no name.
    package var donorText: String {
        guard let donor else { return isAnonymous ? "Anonymous" : "Deleted contact" }
        return donor.label
    }

    package var methodText: String { method == "other" ? "offline" : method }

    /// Why the organization has kept less than was given. It needs ``GiftDetails/returns``.
    package var returnsText: String? {
        if isVoid { return "\(MoneyText.exact(money)), \(voidReason)" }
        var returned = ReturnedShare(refunded: refunded, chargedBack: chargedBack)
        returned.owed = returns.filter(\.isOwed).reduce(0) { $0 + $1.amount }
        return KeptAmount(money, returned).note
    }

    /// The time of an online gift, or the day and method of an offline one.
    package func timeText(_ clock: EventTimeFormatter) -> String {
        source == .online ? clock.text(createdAt) : "\(DonorsText.day(date)), \(methodText)"
    }
}

extension ListedDonor {
    /// The donor's name, or why there is none.
    package var label: String {
        name ?? (isErased ? "Erased donor" : isOperator ? "Operator" : ReceivedGift.erasedDonorText)
    }
}

/// Formats dates and counts in English, for the organizers' pages.
package enum DonorsText {
    package static func day(_ date: CalendarDate) -> String { TimeText.Parts(date: date, hour: 0, minute: 0).fullDate }

    /// For example `1 gift` or `1,250 gifts`.
    package static func count(_ number: Int, _ noun: String) -> String {
        "\(MoneyText.grouped(UInt64(max(0, number)))) \(noun)\(number == 1 ? "" : "s")"
    }
}
