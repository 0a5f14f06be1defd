public import DomainAccounts
public import DomainCore
import DomainPayments

extension Payouts {
    public init(_ services: Services, organizers: any Organizers) {
        self.init(services, organizers: organizers, capabilities: Capabilities.all)
    }
}
