import API
import Domain
import KVStore
import Outbound
import ServiceLifecycle

extension Server {
    /// The dependencies of notifications, other than the store.
    struct OutboundParts {
        /// Mail, and HTTP requests to providers and to receivers of webhooks.
        let calls: CurlTransport
        let settings: NotificationSettings
        /// Secrets that sign inbound mail.
        let inboundSecrets: [String]
        /// Keys that sign posts from social networks.
        let socialKeys: [[UInt8]]
        /// Shuts down the client. It must stop after all its users, so it precedes them in the service list.
        let service: any Service

        init(_ outgoing: Configuration.Outgoing, _ secrets: NotificationSecrets, _ database: Database?) {
            let calls = CurlTransport(outgoing.options(secrets), database: database)
            self.calls = calls
            settings = outgoing.settings(secrets)
            inboundSecrets = secrets.inbound
            socialKeys = secrets.social
            service = CleanupService { await calls.shutDown() }
        }
    }

    /// The payment gateway.
    struct CardParts {
        let calls: StripeGateway
        let settings: CardSettings
        /// Shuts down the gateway client, with the same ordering as in ``OutboundParts``.
        let service: any Service

        init(_ gateway: Configuration.Gateway, _ secrets: GatewaySecrets, proxy: OutboundProxy?) {
            let calls = StripeGateway(
                url: gateway.url,
                apiKey: secrets.apiKey,
                currencies: gateway.currencies,
                methods: gateway.methods,
                proxy: proxy
            )
            self.calls = calls
            var settings = CardSettings(
                gateway: calls,
                callbackSecrets: secrets.callbackSecrets,
                answerTime: .seconds(gateway.answerSeconds),
                page: gateway.cardPage
            )
            settings.otherMethods = { [methods = gateway.methods] currency in
                methods.filter { $0.supports(currency) }.compactMap { GatewayMethod($0.rawValue) }
            }
            self.settings = settings
            service = CleanupService { await calls.shutDown() }
        }
    }
}
