import APIGiving
import APIPageFramework
import APISiteServices
import KVStore

/// The gift that a buyer adds to a purchase, for the template `added-gift`.
struct AddedGiftView: Sendable {
    /// The currency sign, while a gift can be added.
    private(set) var sign: String?
    /// The amount, once the places are paid.
    private(set) var amount: String?
    /// The donation's page, once it has begun.
    private(set) var address: String?
    /// The amount that was paid for the places and the gift together.
    private(set) var charge: String?
    private(set) var tax: TaxFields?
    /// Makes the tax partials say that they apply only to the gift, not to the tickets.
    let isWithTickets = true

    /// Creates the field for held places, and fills in the gift that was chosen earlier.
    init?(offeredWith held: Reservation, _ event: Event, form: inout Form) {
        guard held.total.amount > 0, event.acceptsDonations else { return nil }
        sign = MoneyText.sign(held.currency)
        form.suggest(held.addedGift.map { MoneyText.plain(Money($0, held.currency)) }, for: "gift")
    }

    /// Adds the fields for the gift's tax receipt. Those that the buyer has cleared stay empty.
    mutating func askTaxDetails(
        of held: Reservation,
        _ event: Event,
        form: inout Form,
        _ platform: Platform
    ) async throws {
        if form.text(PurchaseTotal.field) == nil, let details = held.taxDetailsOfGift {
            TaxFields.suggest(details, in: &form)
        }
        tax = try await TaxFields.offered(for: event, form, platform)
    }

    /// Creates the note for paid places.
    ///
    /// - Parameter pass: The visitor's guest pass. A pass from an emailed link opens only the reservation, so the note
    ///   then has no link to the gift.
    init?(madeWith paid: Reservation, pass: GuestPass?) {
        guard let gift = paid.addedGift else { return nil }
        charge = MoneyText.short(paid.total(withGift: gift))
        amount = MoneyText.short(Money(gift, paid.currency))
        if case .object = pass?.scope { return }
        address = paid.addedDonation.map { "/me/gifts/\($0)" }
    }

    /// Returns the form's gift in minor units; nil if there is none or it is invalid.
    static func typed(in form: Form, _ currency: Currency) -> Int64? {
        form.text("gift").flatMap { MoneyText.amount($0, in: currency) }.flatMap { $0 > 0 ? $0 : nil }
    }

    /// Saves the form's gift before the places are paid for. Places that are no longer held stay as they are.
    ///
    /// - Throws: ``FormRejection`` if the buyer has not seen the total yet; see ``PurchaseTotal``.
    static func save(_ call: PageCall, _ id: ReservationID, _ platform: Platform) async throws {
        let user = try call.user()
        let shown = try await platform.tickets.reservations.reservation(id, for: user)
        let held = shown.reservation
        let amount = typed(in: call.form, held.currency)
        let total = held.total(withGift: amount)
        let review = tr("The total is \(MoneyText.short(total)). Please check it and press the button again")
        let details =
            try amount == nil ? nil : call.read { TaxFields.read(from: &$0, for: held.event, in: held.currency) }
        if let open = shown.payment, open.awaitsCheckout, amount != held.addedGift || details != held.taxDetailsOfGift {
            // The buyer went back and changed the gift. The open card page would charge the earlier one.
            try await call.repeating { _ = try await platform.payments.cancel(open.id, by: user) }
            throw FormRejection(form: call.form.renewed().withNotice(review), status: 200)
        }
        guard shown.status == .held else { return }
        if call.form.text("gift") != nil { try await validate(call, held, platform) }
        let seen = call.form.text(PurchaseTotal.field).flatMap { Int64($0) } ?? held.total.amount
        guard seen == total.amount else { throw FormRejection(form: call.form.withNotice(review), status: 200) }
        guard amount != nil || held.addedGift != nil else { return }
        try await call.repeating {
            try await platform.addedGifts.set(amount, inSamePayment: true, taxDetails: details, for: id, by: user)
        }
    }

    private static func validate(_ call: PageCall, _ held: Reservation, _ platform: Platform) async throws {
        let isFromCard = call.form.text("source") == "card"
        let balances = try await isFromCard ? [] : platform.wallets.balances(of: held.holder)
        let balance = balances.first { $0.available.currency == held.currency }?.available.amount ?? 0
        try call.read { form in
            let label = tr("Add a gift")
            guard let amount = form.amount("gift", label, in: held.currency, allowingZero: true), amount > 0 else {
                return
            }
            if isFromCard, let fault = platform.cardFault(in: held.total(withGift: amount)) {
                form.refuse("gift", label, fault)
            } else if !isFromCard, balance < held.total.amount + amount {
                form.refuse("gift", label, tr("Your wallet does not have enough for the tickets and this gift."))
            }
        }
    }
}
