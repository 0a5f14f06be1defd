import ArgumentParser
import FoundationEssentials
import Logging

struct Serve: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "serve",
        abstract: "Run a node until SIGTERM or SIGINT.",
        discussion: """
            Settings can also be given in the --config file or in the environment: --http-listen is "http": {"listen": \
            …} in the file and GALA_HTTP_LISTEN in the environment. Options override the environment, which overrides \
            the file. Paths are relative to the working directory.

            With --bootstrap and GALA_ADMIN_PASSWORD, a missing accounts file is created with the account "admin" and \
            that password. On a node without peers, a missing token keys file is created too.

            A value that is stored with `galactl config set` overrides all of these. Settings of meetings, support, \
            reports and analytics, which `galactl config get NAME` explains:

            \(CapabilitySettings.help)
            """
    )

    @Option(help: ArgumentHelp("The JSON configuration file.", valueName: "file"))
    var config: String?
    @Option(help: ArgumentHelp("The cluster ID, identical on every node.", valueName: "name"))
    var clusterId: String?
    @Option(help: ArgumentHelp("All nodes: 1=HOST:PORT,2=HOST:PORT,…", valueName: "list"))
    var clusterPeers: String?
    @Option(help: ArgumentHelp("This node's ID.", valueName: "number"))
    var nodeId: String?
    @Option(help: ArgumentHelp("The listen address for peer connections.", valueName: "host:port"))
    var nodeListen: String?
    @Option(help: ArgumentHelp("This node's failure domain, such as a data center.", valueName: "name"))
    var nodeZone: String?
    @Option(help: ArgumentHelp("true for a node from `galactl node join` or `replace`.", valueName: "word"))
    var nodeJoin: String?
    @Option(help: ArgumentHelp("The certificate presented to peers.", valueName: "file"))
    var nodeCertificate: String?
    @Option(help: ArgumentHelp("The private key of that certificate.", valueName: "file"))
    var nodeKey: String?
    @Option(help: ArgumentHelp("The cluster's CA certificate.", valueName: "file"))
    var nodeAuthority: String?
    @Option(help: ArgumentHelp("The HTTP listen address.", valueName: "host:port"))
    var httpListen: String?
    @Option(help: ArgumentHelp("The HTTPS certificate chain. Without it, TLS is off.", valueName: "file"))
    var httpCertificate: String?
    @Option(help: ArgumentHelp("The private key of that certificate.", valueName: "file"))
    var httpKey: String?
    @Option(help: ArgumentHelp("The maximum number of concurrent HTTP connections.", valueName: "number"))
    var httpConnections: String?
    @Option(help: ArgumentHelp("The rate limit per user, in requests per second.", valueName: "number"))
    var httpUserRequestsPerSecond: String?
    @Option(help: ArgumentHelp("The sign-up limit per client address and minute.", valueName: "number"))
    var httpSignUpsPerMinute: String?
    @Option(help: ArgumentHelp("The networks of reverse proxies, such as 10.0.0.0/8,::1.", valueName: "list"))
    var httpTrustedProxies: String?
    @Option(help: ArgumentHelp("The data directory.", valueName: "directory"))
    var dataDirectory: String?
    @Option(help: ArgumentHelp("The node's memory, such as 4GiB. By default, all that it may use.", valueName: "size"))
    var memory: String?
    @Option(help: ArgumentHelp("The initial partition count of a new cluster.", valueName: "number"))
    var storePartitions: String?
    @Option(help: ArgumentHelp("How long old versions stay readable.", valueName: "seconds"))
    var storeRetentionSeconds: String?
    @Option(help: ArgumentHelp("The greatest clock jump that needs no confirmation.", valueName: "seconds"))
    var storeMaxClockStepSeconds: String?
    @Option(help: ArgumentHelp("The silence after which a node's replicas are rebuilt.", valueName: "seconds"))
    var placementDeadSeconds: String?
    @Option(help: ArgumentHelp("The rate at which this node sends replicas to others.", valueName: "bytes"))
    var placementBytesPerSecond: String?
    @Option(help: ArgumentHelp("The number of partitions from which no more are split.", valueName: "count"))
    var placementMaxPartitions: String?
    @Option(help: ArgumentHelp("The size at which a partition is split; 0 for never.", valueName: "bytes"))
    var placementSplitBytes: String?
    @Option(help: ArgumentHelp("The load at which a partition is split; 0 for never.", valueName: "count"))
    var placementSplitRequestsPerSecond: String?
    @Option(help: ArgumentHelp("The idle time after which a split is undone; 0 for never.", valueName: "seconds"))
    var placementMergeSeconds: String?
    @Option(help: ArgumentHelp("The operator accounts file.", valueName: "file"))
    var securityAccounts: String?
    @Option(help: ArgumentHelp("The token signing keys file.", valueName: "file"))
    var securityTokenKeys: String?
    @Option(help: ArgumentHelp("The access token lifetime, in seconds.", valueName: "number"))
    var securityTokenSeconds: String?
    @Option(help: ArgumentHelp("The minimum log level: debug, info, notice, …", valueName: "level"))
    var logLevel: String?
    @Option(help: ArgumentHelp("false serves only the key-value service and the console.", valueName: "word"))
    var siteEnabled: String?
    @Option(
        help: ArgumentHelp("The address for etcd's clients. Default: none.", valueName: "host:port")
    )
    var etcdListen: String?
    @Option(help: ArgumentHelp("The namespace that they use without a login (loopback only).", valueName: "name"))
    var etcdNamespace: String?
    @Option(help: ArgumentHelp("The URL of each node's gateway: 1=https://HOST:PORT,2=…", valueName: "list"))
    var etcdUrls: String?
    @Option(help: ArgumentHelp("The CA certificate that signs the gateway's client certificates.", valueName: "file"))
    var etcdClientAuthority: String?
    @Option(help: ArgumentHelp("The base URL of links in messages: https://HOST.", valueName: "url"))
    var siteUrl: String?
    @Option(help: ArgumentHelp("The mail server: smtp://HOST:PORT or smtps://HOST:PORT.", valueName: "url"))
    var mailUrl: String?
    @Option(help: ArgumentHelp("TLS for mail: required, or none (loopback only).", valueName: "word"))
    var mailTls: String?
    @Option(
        help: ArgumentHelp("The CA file for the mail server. Default: system trust store.", valueName: "file")
    )
    var mailAuthority: String?
    @Option(help: ArgumentHelp("The mail sender, such as Gala <gala@example.org>.", valueName: "sender"))
    var mailFrom: String?
    @Option(help: ArgumentHelp("This node's connections to the mail server. Default: 4.", valueName: "number"))
    var mailConnections: String?
    @Option(help: ArgumentHelp("The proxy for outgoing HTTP requests: http://HOST:PORT.", valueName: "url"))
    var outboundProxy: String?
    @Option(help: ArgumentHelp("The URL that every incident is posted to.", valueName: "url"))
    var incidentsWebhook: String?
    @Option(help: ArgumentHelp("How long a check fails before it is an incident. Default: 300.", valueName: "seconds"))
    var incidentsGraceSeconds: String?
    @Option(help: ArgumentHelp("The SMS provider's URL.", valueName: "url"))
    var smsUrl: String?
    @Option(help: ArgumentHelp("The push provider's URL.", valueName: "url"))
    var pushUrl: String?
    @Option(help: ArgumentHelp("The Twilio account that sends SMS, in place of --sms-url: AC…", valueName: "sid"))
    var twilioAccount: String?
    @Option(help: ArgumentHelp("The sender at Twilio: +15005550006, or a messaging service, MG…", valueName: "sender"))
    var twilioFrom: String?
    @Option(help: ArgumentHelp("The file with Twilio's API key or auth token.", valueName: "file"))
    var twilioSecrets: String?
    @Option(help: ArgumentHelp("Twilio's base URL. Default: https://api.twilio.com.", valueName: "url"))
    var twilioUrl: String?
    @Option(help: ArgumentHelp("The secrets file for mail, SMS, push and links.", valueName: "file"))
    var notificationsSecrets: String?
    @Option(help: ArgumentHelp("The secrets file for verifying inbound mail.", valueName: "file"))
    var inboundSecrets: String?
    @Option(help: ArgumentHelp("The secrets file for verifying posts from social networks.", valueName: "file"))
    var dispatchSocialSecrets: String?
    @Option(help: ArgumentHelp("The delay before the first retry of a failed delivery.", valueName: "seconds"))
    var notificationsFirstRetrySeconds: String?
    @Option(help: ArgumentHelp("Private addresses in users' webhooks: refuse or allow.", valueName: "word"))
    var webhooksPrivateAddresses: String?
    @Option(
        help: ArgumentHelp("The Stripe-compatible gateway, such as https://api.stripe.com.", valueName: "url")
    )
    var gatewayUrl: String?
    @Option(help: ArgumentHelp("The payment gateway's secrets file.", valueName: "file"))
    var gatewaySecrets: String?
    @Option(help: ArgumentHelp("The card currencies, such as USD,EUR. Default: all.", valueName: "list"))
    var gatewayCurrencies: String?
    @Option(help: ArgumentHelp("The payment methods, such as card,paypal,ideal. Default: card.", valueName: "list"))
    var gatewayMethods: String?
    @Option(help: ArgumentHelp("How long a request waits for the gateway, in seconds.", valueName: "number"))
    var gatewayAnswerSeconds: String?
    @Option(
        help: ArgumentHelp("A card entry page to use in place of the hosted checkout.", valueName: "url")
    )
    var gatewayCardPage: String?
    @Option(help: ArgumentHelp("How long unpaid places are held.", valueName: "seconds"))
    var ticketsHoldSeconds: String?
    @Option(help: ArgumentHelp("The extra hold time while a card payment is pending.", valueName: "seconds"))
    var ticketsPaymentSeconds: String?
    @Option(help: ArgumentHelp("How long places offered to the waiting list are held.", valueName: "seconds"))
    var ticketsOfferSeconds: String?
    @Option(help: ArgumentHelp("Declined cards per user in 10 minutes.", valueName: "number"))
    var securityDeclinesPerUser: String?
    @Option(help: ArgumentHelp("Declined cards per client address in 10 minutes.", valueName: "number"))
    var securityDeclinesPerAddress: String?
    @Option(help: ArgumentHelp("Messages per day to an unconfirmed address.", valueName: "number"))
    var notificationsUnconfirmedPerDay: String?
    @Option(help: ArgumentHelp("Organizers on the start page: approved or all.", valueName: "word"))
    var eventsListing: String?
    /// `NAME=VALUE`; see ``CapabilitySettings/rewriting(_:)``.
    @Option(name: .customLong(CapabilitySettings.option), help: .private)
    var capabilitySettings: [String] = []

    @Flag(help: "Start a new cluster: create the initial replicas if this node has none. First start only.")
    var bootstrap = false

    @Flag(
        help: ArgumentHelp(
            "Hold all outbound mail, messages and webhooks until `galactl config set effects run`.",
            discussion: "Pass it to every node on the first start from restored or copied data."
        )
    )
    var holdEffects = false

    @Flag(
        help: ArgumentHelp(
            "Serve only operators until `galactl backup restore` has filled the new cluster.",
            discussion: "Pass it to every node, together with --bootstrap."
        )
    )
    var restore = false

    /// For `chaos run --cold-rows`.
    @Flag(help: .private)
    var tinyCaches = false

    func run() async throws {
        let environment = ProcessInfo.processInfo.environment
        var file: [UInt8]?
        if let path = config ?? environment["GALA_CONFIG"] {
            guard let data = try? Data(contentsOf: URL(filePath: path)) else {
                let source = config == nil ? "GALA_CONFIG" : "--config"
                throw InvalidConfiguration([.init(source: .commandLine(source), rule: "\(path) cannot be read")])
            }
            file = [UInt8](data)
        }
        let settings = try Settings(file: file, environment: environment, commandLine: options)
        let configuration = try Configuration(settings)
        if bootstrap, let password = environment[FirstAdministrator.variable] {
            try FirstAdministrator.makeMissingFiles(configuration, password: password)
        }
        var server = Server(configuration: configuration, isBootstrapping: bootstrap, holdsEffects: holdEffects)
        server.ignoredSettings = settings.ignored
        server.expectsRestore = restore
        server.hasTinyCaches = tinyCaches
        try await server.run()
    }

    private var options: [String: String] {
        let given: [SettingName: String?] = [
            .clusterID: clusterId, .clusterPeers: clusterPeers, .nodeID: nodeId, .nodeListen: nodeListen,
            .nodeCertificate: nodeCertificate, .nodeKey: nodeKey, .nodeAuthority: nodeAuthority,
            .httpListen: httpListen, .httpCertificate: httpCertificate, .httpKey: httpKey,
            .httpConnections: httpConnections, .httpUserRequestsPerSecond: httpUserRequestsPerSecond,
            .httpSignUpsPerMinute: httpSignUpsPerMinute, .httpTrustedProxies: httpTrustedProxies,
            .storeMaxClockStepSeconds: storeMaxClockStepSeconds,
            .dataDirectory: dataDirectory, .nodeZone: nodeZone, .nodeJoin: nodeJoin, .memory: memory,
            .placementBytesPerSecond: placementBytesPerSecond,
            .placementMaxPartitions: placementMaxPartitions, .placementSplitBytes: placementSplitBytes,
            .placementSplitRequestsPerSecond: placementSplitRequestsPerSecond,
            .placementMergeSeconds: placementMergeSeconds,
            .placementDeadSeconds: placementDeadSeconds, .storeRetentionSeconds: storeRetentionSeconds,
            .storePartitions: storePartitions, .securityAccounts: securityAccounts,
            .securityTokenKeys: securityTokenKeys, .securityTokenSeconds: securityTokenSeconds, .logLevel: logLevel,
            .siteURL: siteUrl, .mailURL: mailUrl, .mailTLS: mailTls, .mailAuthority: mailAuthority,
            .mailFrom: mailFrom, .smsURL: smsUrl, .pushURL: pushUrl, .notificationsSecrets: notificationsSecrets,
            .twilioAccount: twilioAccount, .twilioFrom: twilioFrom, .twilioSecrets: twilioSecrets,
            .twilioURL: twilioUrl, .mailConnections: mailConnections, .outboundProxy: outboundProxy,
            .incidentsWebhook: incidentsWebhook, .incidentsGraceSeconds: incidentsGraceSeconds,
            .notificationsFirstRetrySeconds: notificationsFirstRetrySeconds,
            .inboundSecrets: inboundSecrets, .webhooksPrivateAddresses: webhooksPrivateAddresses,
            .dispatchSocialSecrets: dispatchSocialSecrets,
            .gatewayURL: gatewayUrl, .gatewaySecrets: gatewaySecrets, .gatewayCurrencies: gatewayCurrencies,
            .gatewayMethods: gatewayMethods,
            .gatewayAnswerSeconds: gatewayAnswerSeconds, .gatewayCardPage: gatewayCardPage,
            .ticketsHoldSeconds: ticketsHoldSeconds, .ticketsPaymentSeconds: ticketsPaymentSeconds,
            .ticketsOfferSeconds: ticketsOfferSeconds,
            .securityDeclinesPerUser: securityDeclinesPerUser,
            .securityDeclinesPerAddress: securityDeclinesPerAddress,
            .notificationsUnconfirmedPerDay: notificationsUnconfirmedPerDay,
            .eventsListing: eventsListing, .siteEnabled: siteEnabled,
            .etcdListen: etcdListen, .etcdNamespace: etcdNamespace, .etcdURLs: etcdUrls,
            .etcdClientAuthority: etcdClientAuthority,
        ]
        var options: [String: String] = [:]
        for (name, value) in given { options[name.rawValue] = value }
        for setting in capabilitySettings {
            let name = setting.prefix { $0 != "=" }
            options[String(name)] = String(setting.dropFirst(name.count + 1))
        }
        return options
    }
}
