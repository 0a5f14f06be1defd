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

            For a setting that can change at run time, a value that is stored with `galactl config set` overrides all \
            of these. `galactl config get --all` lists such settings. They also have these options:

            \(CapabilitySettings.help)
            """
    )

    @Option(help: ArgumentHelp("The JSON configuration file.", valueName: "file"))
    var config: String?
    @Option(help: SettingName.clusterID.help) var clusterId: String?
    @Option(help: SettingName.clusterPeers.help) var clusterPeers: String?
    @Option(help: SettingName.nodeID.help) var nodeId: String?
    @Option(help: SettingName.nodeListen.help) var nodeListen: String?
    @Option(help: SettingName.nodeZone.help) var nodeZone: String?
    @Option(help: SettingName.nodeJoin.help) var nodeJoin: String?
    @Option(help: SettingName.nodeCertificate.help) var nodeCertificate: String?
    @Option(help: SettingName.nodeKey.help) var nodeKey: String?
    @Option(help: SettingName.nodeAuthority.help) var nodeAuthority: String?
    @Option(help: SettingName.httpListen.help) var httpListen: String?
    @Option(help: SettingName.httpCertificate.help) var httpCertificate: String?
    @Option(help: SettingName.httpKey.help) var httpKey: String?
    @Option(help: SettingName.httpConnections.help) var httpConnections: String?
    @Option(help: SettingName.httpUserRequestsPerSecond.help) var httpUserRequestsPerSecond: String?
    @Option(help: SettingName.httpSignUpsPerMinute.help) var httpSignUpsPerMinute: String?
    @Option(help: SettingName.httpTrustedProxies.help) var httpTrustedProxies: String?
    @Option(help: SettingName.dataDirectory.help) var dataDirectory: String?
    @Option(help: SettingName.memory.help) var memory: String?
    @Option(help: SettingName.storePartitions.help) var storePartitions: String?
    @Option(help: SettingName.storeRetentionSeconds.help) var storeRetentionSeconds: String?
    @Option(help: SettingName.storeMaxClockStepSeconds.help) var storeMaxClockStepSeconds: String?
    @Option(help: SettingName.placementDeadSeconds.help) var placementDeadSeconds: String?
    @Option(help: SettingName.placementBytesPerSecond.help) var placementBytesPerSecond: String?
    @Option(help: SettingName.placementMaxPartitions.help) var placementMaxPartitions: String?
    @Option(help: SettingName.placementSplitBytes.help) var placementSplitBytes: String?
    @Option(help: SettingName.placementSplitRequestsPerSecond.help) var placementSplitRequestsPerSecond: String?
    @Option(help: SettingName.placementMergeSeconds.help) var placementMergeSeconds: String?
    @Option(help: SettingName.securityAccounts.help) var securityAccounts: String?
    @Option(help: SettingName.securityTokenKeys.help) var securityTokenKeys: String?
    @Option(help: SettingName.securityTokenSeconds.help) var securityTokenSeconds: String?
    @Option(help: SettingName.logLevel.help) var logLevel: String?
    @Option(help: SettingName.siteEnabled.help) var siteEnabled: String?
    @Option(help: SettingName.etcdListen.help) var etcdListen: String?
    @Option(help: SettingName.etcdNamespace.help) var etcdNamespace: String?
    @Option(help: SettingName.etcdURLs.help) var etcdUrls: String?
    @Option(help: SettingName.etcdClientAuthority.help) var etcdClientAuthority: String?
    @Option(help: SettingName.siteURL.help) var siteUrl: String?
    @Option(help: SettingName.mailURL.help) var mailUrl: String?
    @Option(help: SettingName.mailTLS.help) var mailTls: String?
    @Option(help: SettingName.mailAuthority.help) var mailAuthority: String?
    @Option(help: SettingName.mailFrom.help) var mailFrom: String?
    @Option(help: SettingName.mailConnections.help) var mailConnections: String?
    @Option(help: SettingName.outboundProxy.help) var outboundProxy: String?
    @Option(help: SettingName.incidentsWebhook.help) var incidentsWebhook: String?
    @Option(help: SettingName.incidentsGraceSeconds.help) var incidentsGraceSeconds: String?
    @Option(help: SettingName.smsURL.help) var smsUrl: String?
    @Option(help: SettingName.pushURL.help) var pushUrl: String?
    @Option(help: SettingName.twilioAccount.help) var twilioAccount: String?
    @Option(help: SettingName.twilioFrom.help) var twilioFrom: String?
    @Option(help: SettingName.twilioSecrets.help) var twilioSecrets: String?
    @Option(help: SettingName.twilioURL.help) var twilioUrl: String?
    @Option(help: SettingName.notificationsSecrets.help) var notificationsSecrets: String?
    @Option(help: SettingName.inboundSecrets.help) var inboundSecrets: String?
    @Option(help: SettingName.dispatchSocialSecrets.help) var dispatchSocialSecrets: String?
    @Option(help: SettingName.notificationsFirstRetrySeconds.help) var notificationsFirstRetrySeconds: String?
    @Option(help: SettingName.webhooksPrivateAddresses.help) var webhooksPrivateAddresses: String?
    @Option(help: SettingName.gatewayURL.help) var gatewayUrl: String?
    @Option(help: SettingName.gatewaySecrets.help) var gatewaySecrets: String?
    @Option(help: SettingName.gatewayCurrencies.help) var gatewayCurrencies: String?
    @Option(help: SettingName.gatewayMethods.help) var gatewayMethods: String?
    @Option(help: SettingName.gatewayAnswerSeconds.help) var gatewayAnswerSeconds: String?
    @Option(help: SettingName.gatewayCardPage.help) var gatewayCardPage: String?
    @Option(help: SettingName.ticketsHoldSeconds.help) var ticketsHoldSeconds: String?
    @Option(help: SettingName.ticketsPaymentSeconds.help) var ticketsPaymentSeconds: String?
    @Option(help: SettingName.ticketsOfferSeconds.help) var ticketsOfferSeconds: String?
    @Option(help: SettingName.securityDeclinesPerUser.help) var securityDeclinesPerUser: String?
    @Option(help: SettingName.securityDeclinesPerAddress.help) var securityDeclinesPerAddress: String?
    @Option(help: SettingName.notificationsUnconfirmedPerDay.help) var notificationsUnconfirmedPerDay: String?
    @Option(help: SettingName.eventsListing.help) var eventsListing: String?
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
