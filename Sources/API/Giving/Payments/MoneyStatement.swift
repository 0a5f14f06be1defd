import APIPageFramework
package import APISiteServices
import KVStore

/// What became of a payment, in sentences for the payer.
package struct MoneyStatement: Sendable {
    /// The sentences to show. Empty if no money has gone back or is owed.
    package private(set) var sentences: [String]
    package let returns: PaymentReturns

    init(_ donation: Donation, _ platform: Platform) async throws {
        let returns = try await platform.services.database.snapshot().returns(of: donation)
        self.init(returns, of: donation.total, to: donation.donor)
    }

    package init(_ reservation: Reservation, _ platform: Platform) async throws {
        let snapshot = try await platform.services.database.snapshot()
        self.init(try await snapshot.returns(of: reservation), of: reservation.total, to: reservation.holder)
        guard !sentences.isEmpty, reservation.addedGift != nil else { return }
        sentences[0] = tr("You paid \(MoneyText.exact(reservation.total)) for the tickets.")
        guard let gift = try await snapshot.keptGift(of: reservation) else { return }
        sentences.append(tr("Your gift of \(MoneyText.exact(gift)) stays with the organizer."))
    }

    private init(_ returns: PaymentReturns, of paid: Money, to payer: UserID) {
        var sentences: [String] = []
        func add(_ amount: Int64, _ sentence: (String) -> String) {
            if amount > 0 { sentences.append(sentence(MoneyText.exact(Money(amount, paid.currency)))) }
        }
        add(returns.toCard) { tr("\($0) went back to your payment method.") }
        add(returns.onWayToCard) { tr("\($0) is on its way back to your payment method.") }
        add(returns.toWallet) { Self.sentence(forWallet: $0, of: payer) }
        if returns.owed > returns.onWayToCard {
            let isInWallet = returns.toWallet > 0 && !payer.isGuest
            sentences.append(
                isInWallet
                    ? tr("Unless you spend it, we will pay it to you by bank transfer.")
                    : tr("We still owe you money from this refund.")
            )
        }
        add(returns.chargedBack) { tr("Your bank has reversed \($0).") }
        add(returns.reclaimed) { tr("\($0) reached you twice, so it was taken from your wallet.") }
        self.sentences = sentences.isEmpty ? [] : [tr("You paid \(MoneyText.exact(paid)).")] + sentences
        self.returns = returns
    }

    /// Describes an amount that was refunded to a wallet. A guest has no wallet, so an admin pays them instead.
    package static func sentence(forWallet amount: String, of payer: UserID) -> String {
        payer.isGuest
            ? tr("We could not refund \(amount) to your payment method, so it is paid to you in another way.")
            : tr("\(amount) went back to your wallet.")
    }

    /// Returns a text followed by the sentences.
    package func following(_ text: String) -> String { ([text] + sentences).joined(separator: " ") }
}

/// A gift or sale in an organizer's list: what the event still has of it, and why that is less than was paid.
package struct KeptAmount: Sendable {
    package let money: Money
    /// For example `$40.00 paid, $15.00 refunded`; nil if the event has all of it.
    package let note: String?

    package init(_ paid: Money, _ returned: ReturnedShare?) {
        let returned = returned ?? .nothing
        money = Money(max(0, paid.amount - returned.total), paid.currency)
        let parts = [
            (paid.amount, "paid"), (returned.refunded - returned.owed, "refunded"),
            (returned.owed, "still owed as a refund"), (returned.chargedBack, "charged back"),
        ]
        let texts = parts.filter { $0.0 > 0 }.map { MoneyText.exact(Money($0, paid.currency)) + " " + $1 }
        note = returned.total > 0 ? texts.joined(separator: ", ") : nil
    }
}

extension KeptAmount {
    /// Describes a ticket sale. For an unpaid order, ``money`` is the price, although the event has not received it.
    package init(_ sale: Sale) {
        let reservation = sale.reservation
        if reservation.isUnpaid {
            self.init(money: sale.price, note: MoneyText.exact(sale.due) + " due")
        } else if reservation.isPricedOffline || reservation.paidOffline != nil {
            let returned = sale.returned.amount > 0 ? MoneyText.exact(sale.returned) + " returned" : nil
            let note = sale.paid.amount == 0 ? "nothing paid" : returned
            self.init(money: Money(sale.paid.amount - sale.returned.amount, reservation.currency), note: note)
        } else {
            self.init(sale.price, sale.returns)
        }
    }

    private init(money: Money, note: String?) {
        self.money = money
        self.note = note
    }
}
