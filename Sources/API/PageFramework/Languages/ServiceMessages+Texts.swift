/// The messages that donors and guests can meet. Each must equal its source in the API or the domain.
extension ServiceMessages {
    /// Messages whose terms or ids mean nothing to a donor, and what pages say instead. The first match wins.
    static let rewordings: KeyValuePairs<String, String> = [
        "Must be an e-mail address.": trKey("Must be an email address."),
        "Must be an e-mail address without invisible characters.":
            trKey("Must be an email address without invisible characters."),
        "Must be an e-mail address without a leading, trailing or repeated dot before the @.":
            trKey("Must be an email address without a leading, trailing or repeated dot before the @."),
        "Must be an e-mail address with only letters, digits, dots and {1} before the @.":
            trKey("Must be an email address with only letters, digits, dots and {1} before the @."),
        "Must be at most {1} places in total.": trKey("Must be at most {1} tickets in total."),
        "The resource is no longer available.": trKey("This is no longer available."),
        "The resource has changed. Fetch it again, then retry.":
            trKey("The details have changed since you opened the page. Please review them and try again."),
        "The body is larger than allowed.": trKey("The form is too large."),
        "The caller may not do this.": trKey("You do not have permission to do this."),
        "The idempotency key was used before, with another body.":
            trKey("This form was already sent with different details."),
        "Event {1} is closed and accepts no donations.":
            trKey("A cause that you chose is closed and accepts no gifts."),
        "Event {1} is cancelled and accepts no donations.":
            trKey("A cause that you chose is cancelled and accepts no gifts."),
        "No place is left.": trKey("The meeting is full."),
        "This occurrence is cancelled.": trKey("This date is cancelled."),
        "The reservation is already paid.": trKey("These tickets are already paid for."),
        "The places are not held any more.": trKey("The tickets are no longer held."),
        "Not enough places are left.": trKey("Not enough tickets are left."),
        "Enough places are available. Reserve them instead.":
            trKey("Enough tickets are available. You can book them now."),
        "Event {1} is over, and accepts only one-time donations.":
            trKey("A cause that you chose is over, and accepts only one-time gifts."),
        "Event {1} accepts no donations.": trKey("A cause that you chose accepts no gifts."),
        "The promo code covers only {1} of these places.": trKey("The promo code covers only {1} of these tickets."),
        "A user may have {1} scheduled or searching requests.":
            trKey("You can have at most {1} open requests. Please cancel one first."),
    ]

    /// The first match wins.
    static let patterns = [
        trKey("Must have at most {1} characters."),
        trKey("Must have at least {1} characters."),
        trKey("Must be {1} to {2} bytes."),
        trKey("Must be from {1} to {2} minor units."),
        trKey("Must be from {1} to {2}."),
        trKey("Must be one of {1}."),
        trKey("Must be at least {1}: cards cannot pay less."),
        trKey("Must be at most {1}: cards cannot pay more."),
        trKey("This action is not allowed while the status is {1}."),
        trKey("The account is the last owner of the organization “{1}” ({2}). Another owner must accept first."),
        trKey("The account has a debt in {1}. Repay it first."),
        trKey("The wallet still holds money in {1}. Spend or donate it first."),
        trKey("Tickets {1} are not sold any more."),
        trKey("Tickets {1} are not sold at this time."),
        trKey("Tickets {1} are not transferable."),
        trKey("Ticket {1} was already refunded."),
        trKey("Ticket {1} was used or transferred. Contact the organizer."),
        trKey("Ticket {1} can no longer be returned. Contact the organizer."),
    ]

    /// Listed for the catalogues. A single word is a field's label, made from the name of a member in the API.
    static let texts = [
        trKey("This account is blocked. Contact the people who run this site."),
        trKey("Must be a whole number, not a string."),
        trKey("Must not be empty."),
        trKey("Must have no control characters."),
        trKey("Must be 1 to 64 of a-z, A-Z, 0-9 and . _ - + @, and not digits only."),
        trKey("Must not be a commonly used password; four unrelated words are a good choice."),
        trKey("Must not be the name of this site."),
        trKey("Must be a phone number with a country code, such as +49 30 901820."),
        trKey("Must be an ISO 4217 currency code."),
        trKey("Must be a date such as 1990-12-31."),
        trKey("Must be in the future, and at most a year ahead."),
        trKey("Must be the code that the app shows now."),
        trKey("Must be the newest code, within 30 minutes and five tries."),
        trKey("Must be a currently valid code of the event that applies to at least one item."),
        trKey("Allocations"),
        trKey("Items"),
        trKey("Quantity"),
        trKey("Source"),
        trKey("Email"),
        trKey("PromoCode"),
        trKey("The request contains invalid values."),
        trKey("The request cannot be read."),
        trKey("The request conflicts with the current state."),
        trKey("The cluster's upgrade is not finished: an operator has to run galactl upgrade finalize."),
        trKey("The same request is still in progress. Retry shortly."),
        trKey("The link is no longer valid. Request a new one."),
        trKey("The link has expired, was already used, or is for another account or address."),
        trKey("The account already has a second factor. Remove it before adding another."),
        trKey("A payment, refund or payout of the account has not finished. Try again when it has."),
        trKey("The wallet balance is too low."),
        trKey("The payment was declined."),
        trKey("Your card was declined."),
        trKey("A test card cannot pay on a site that takes real money, nor a real card on a test site."),
        trKey("The payment was charged back by the payer's bank."),
        trKey("The bank does not allow this card to be charged again. Please change the card."),
        trKey("The event is closed and sells no tickets."),
        trKey("The event is cancelled and sells no tickets."),
        trKey("A payment has begun whose outcome is not known yet."),
        trKey("The promo code is used up."),
        trKey("The per-user limit for this ticket type would be exceeded."),
        trKey("You are already on the waitlist for this type."),
        trKey("There is no such user."),
        trKey("You already hold this ticket."),
        trKey("Only a valid ticket can be transferred."),
        trKey("The ticket was transferred too often."),
        trKey("No refundable tickets remain."),
        trKey("The event's balance is too low: the money was paid out or refunded."),
        trKey("Only a valid ticket can be changed."),
        trKey("Somebody else named this guest. You can replace them."),
        trKey("The place has another guest by now. Look at it again."),
        trKey("Only the organizer can change the name on this ticket."),
        trKey("The organizer needs a name or answers for each ticket."),
        trKey("Only attendees who have accepted can give feedback."),
        trKey("There is no such service."),
        trKey("The service is not offered at this place."),
        trKey("The bill has just changed. Nothing was paid."),
        trKey("The cash payment is disputed. A manager decides."),
        trKey("Only a closed order can be rated."),
        trKey("The order closed over 30 days ago."),
        trKey("The account has orders that are neither closed nor cancelled. Finish, pay or cancel them first."),
    ]
}
