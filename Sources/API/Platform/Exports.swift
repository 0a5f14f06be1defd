// Every feature of the site builds on these targets. It imports any other capability itself.
@_exported public import APICore
@_exported public import DomainAPIKeys
@_exported public import DomainAccounts
@_exported public import DomainAttachments
@_exported public import DomainCalendar
@_exported public import DomainCharities
@_exported public import DomainConfiguration
@_exported public import DomainCore
@_exported public import DomainDonations
@_exported public import DomainDonors
@_exported public import DomainEvents
@_exported public import DomainGuests
@_exported public import DomainLedger
@_exported public import DomainNotifications
@_exported public import DomainPayments
@_exported public import DomainRecurringGifts
@_exported public import DomainTickets
