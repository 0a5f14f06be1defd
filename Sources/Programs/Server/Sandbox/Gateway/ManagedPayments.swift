import ArgumentParser
import HTTPTypes

/// How the simulated account treats Managed Payments, Stripe's service as the merchant of record.
enum ManagedPayments: String, CaseIterable, ExpressibleByArgument, Sendable {
    /// Sessions are not managed unless they ask for it.
    case off
    /// Sessions are managed unless they opt out.
    case on
    /// The account does not have the parameter.
    case unknown

    /// Refuses a session that would be managed, as Stripe does in this API version.
    func check(_ form: StripeForm) throws(StripeError) {
        let name = "managed_payments[enabled]"
        if self == .unknown, !form.object("managed_payments").isEmpty { throw .unknownParameter("managed_payments") }
        guard let isManaged = Bool(form[name]?.lowercased() ?? String(self == .on)) else {
            throw .invalid(name, "\(name) must be true or false.")
        }
        guard isManaged else { return }
        throw StripeError(
            status: .badRequest,
            code: "",
            message: "Managed Payments is not supported on API version 2024-06-20."
        )
    }
}
