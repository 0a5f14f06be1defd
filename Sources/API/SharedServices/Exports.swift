// The key-value service and the site both build on these capabilities.
@_exported public import DomainAPIKeys
@_exported public import DomainAccounts
@_exported public import DomainConfiguration
@_exported public import DomainCore
