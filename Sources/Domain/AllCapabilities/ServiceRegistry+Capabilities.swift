package import DomainAccounts
import DomainConfiguration
package import DomainCore
import DomainDispatch
package import DomainNotifications
package import DomainPayments
package import DomainTickets

extension ServiceRegistry {
    /// Builds the services of all capabilities.
    package init(
        _ services: Services,
        organizers: any Organizers,
        secrets: any SecretMaker,
        outside: any OutboundTransport,
        bodies: any MessageBodies,
        signer: any TicketSigner,
        notifications: NotificationSettings,
        payments: PaymentSettings,
        tickets: TicketSettings,
        policy: SecurityPolicy = SecurityPolicy(),
        printer: any ReportPrinter = UnavailableReportPrinter(),
        mailPrinting: MailPrinting = MailPrinting()
    ) {
        var notifications = notifications
        notifications.unconfirmedPerDay = policy.unconfirmedPerDay
        let settings = ClusterSettings(of: Capabilities.all)
        notifications.quotas = Quotas(following: settings)
        notifications.quotas.canConfirmAddresses = notifications.hasMail
        let mailSetup = MailSetup(services, notifications, secrets: secrets)
        notifications.$othersHaveMail.follow { mailSetup.othersHaveMail }
        let ledger = LedgerIdentity(services, gateway: payments.gateway, secrets: secrets)
        var policy = settings.overriding(policy)
        policy.$requiresAdminSecondFactor.follow { ledger.lastKnownMode == .live }
        self.init(services, capabilities: Capabilities.all) { registry in
            registry.add(organizers, as: (any Organizers).self)
            registry.add(secrets, as: (any SecretMaker).self)
            registry.add(outside, as: (any OutboundTransport).self)
            registry.add(signer, as: (any TicketSigner).self)
            registry.add(MessageEncoder(bodies))
            registry.add(OrderWebhookEncoder(bodies as? any OrderMessageBodies))
            registry.add(mailPrinting)
            registry.add(mailSetup)
            registry.add(settings)
            registry.add(notifications.quotas)
            registry.add(settings.overriding(notifications))
            registry.add(settings.overriding(payments))
            registry.add(settings.overriding(tickets))
            registry.add(policy)
            registry.add(ledger)
            registry.add(printer, as: (any ReportPrinter).self)
        }
        let personalData = PersonalData(self)
        add(personalData, jobHandlers: personalData.handlers + [RightsSweep.handler(self)])
    }
}
