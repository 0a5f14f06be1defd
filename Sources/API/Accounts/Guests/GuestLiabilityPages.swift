import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The console's queue of refunds that cards could not take. An admin pays the payer from the platform's bank
/// account, and records that here. Gala sends no money.
struct GuestLiabilityPages: PlatformPageGroup {
    private static let path = "/console/guest-refunds"

    private let liabilities: RefundLiabilities

    init(_ services: PageServices, _ platform: Platform) {
        liabilities = RefundLiabilities(platform.services)
    }

    var routes: [PageRoute] { [PageRoute(Self.path, for: .admins, performing: [.repayGuest], show: show, send: repay)] }

    /// A bank transfer that the admin can record.
    private struct Payable {
        let label: String
        let amount: String
    }

    private struct Row {
        let payer: String
        let email: String
        let text: String
        let isOwed: Bool
        let disputed: String?
        let currency: String
        let transfers: [Payable]
    }

    private struct View {
        let rows: [Row]
        let more: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let page = try await liabilities.all(call.page(limit: 50))
        let rows = page.items.map { owed in
            let whole = Money(owed.money.amount + owed.disputed.amount, owed.money.currency)
            let isDisputed = owed.disputed.amount > 0
            var amounts: [String] = []
            var transfers: [Payable] = []
            if owed.money.amount > 0 {
                amounts.append(MoneyText.exact(owed.money))
                let label = "I have paid " + MoneyText.exact(owed.money)
                transfers.append(Payable(label: label, amount: "\(owed.money.amount)"))
            }
            if isDisputed {
                amounts.append(MoneyText.exact(owed.disputed) + " in dispute")
                let label = "I had already paid " + MoneyText.exact(whole)
                transfers.append(Payable(label: label, amount: "\(whole.amount)"))
            }
            return Row(
                payer: "\(owed.payer)",
                email: owed.payee,
                text: amounts.joined(separator: ", and "),
                isOwed: owed.money.amount > 0,
                disputed: isDisputed ? MoneyText.exact(owed.disputed) : nil,
                currency: owed.money.currency.code,
                transfers: transfers
            )
        }
        return .page("console-guest-refunds", View(rows: rows, more: call.next(page)), title: "Refunds owed")
    }

    /// The form carries the amount that the admin saw, so a refund that has arrived since stays in the queue.
    @Sendable private func repay(_ call: PageCall) async throws -> PageReply {
        guard let payer = call.form.text("user").flatMap({ UserID($0) }),
            let amount = call.form.text("amount").flatMap({ Int64($0) }),
            let currency = call.form.text("currency").flatMap({ Currency($0) })
        else { throw Problem.notFound() }
        let choice = JSONInput.array([.string(currency.code), .integer(amount)])
        let key = try call.key(for: .repayGuest.with(payer), choosing: choice)
        do {
            _ = try await call.runIdempotent {
                let money = Money(amount, currency)
                return try await liabilities.repay(
                    payer,
                    money,
                    by: key.caller,
                    once: key,
                    answer: GuestLiabilityRoutes.answer
                )
            }
        } catch TransactionError.unknown {
            return ConfirmingView(
                "We are recording it",
                "Check again in a moment. It will not be recorded twice.",
                call
            ).reply
        }
        return .redirect(Self.path)
    }
}
