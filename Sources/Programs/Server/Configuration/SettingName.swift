import Domain

enum SettingName: String, CaseIterable {
    case clusterID = "cluster.id"
    case clusterPeers = "cluster.peers"
    case nodeID = "node.id"
    case nodeListen = "node.listen"
    case nodeZone = "node.zone"
    case nodeJoin = "node.join"
    case nodeCertificate = "node.certificate"
    case nodeKey = "node.key"
    case nodeAuthority = "node.authority"
    case httpListen = "http.listen"
    case httpCertificate = "http.certificate"
    case httpKey = "http.key"
    case httpConnections = "http.connections"
    case httpUserRequestsPerSecond = "http.userRequestsPerSecond"
    case httpSignUpsPerMinute = "http.signUpsPerMinute"
    case httpTrustedProxies = "http.trustedProxies"
    case etcdListen = "etcd.listen"
    case etcdNamespace = "etcd.namespace"
    case etcdURLs = "etcd.urls"
    case etcdClientAuthority = "etcd.clientAuthority"
    case dataDirectory = "data.directory"
    case memory
    case storePartitions = "store.partitions"
    case storeRetentionSeconds = "store.retentionSeconds"
    case storeMaxClockStepSeconds = "store.maxClockStepSeconds"
    case placementBytesPerSecond = "placement.bytesPerSecond"
    case placementDeadSeconds = "placement.deadSeconds"
    case placementMaxPartitions = "placement.maxPartitions"
    case placementMergeSeconds = "placement.mergeSeconds"
    case placementSplitBytes = "placement.splitBytes"
    case placementSplitRequestsPerSecond = "placement.splitRequestsPerSecond"
    case securityAccounts = "security.accounts"
    case securityTokenKeys = "security.tokenKeys"
    case securityTokenSeconds = "security.tokenSeconds"
    case logLevel = "log.level"
    case siteEnabled = "site.enabled"
    case siteURL = "site.url"
    case mailURL = "mail.url"
    case mailTLS = "mail.tls"
    case mailAuthority = "mail.authority"
    case mailConnections = "mail.connections"
    case outboundProxy = "outbound.proxy"
    case incidentsWebhook = "incidents.webhook"
    case incidentsGraceSeconds = "incidents.graceSeconds"
    case mailFrom = "mail.from"
    case smsURL = "sms.url"
    case pushURL = "push.url"
    case twilioAccount = "twilio.account"
    case twilioFrom = "twilio.from"
    case twilioSecrets = "twilio.secrets"
    case twilioURL = "twilio.url"
    case notificationsSecrets = "notifications.secrets"
    case notificationsFirstRetrySeconds = "notifications.firstRetrySeconds"
    case inboundSecrets = "inbound.secrets"
    case webhooksPrivateAddresses = "webhooks.privateAddresses"
    case gatewayURL = "gateway.url"
    case gatewaySecrets = "gateway.secrets"
    case gatewayCurrencies = "gateway.currencies"
    case gatewayMethods = "gateway.methods"
    case gatewayAnswerSeconds = "gateway.answerSeconds"
    case gatewayCardPage = "gateway.cardPage"
    case ticketsHoldSeconds = "tickets.holdSeconds"
    case ticketsPaymentSeconds = "tickets.paymentSeconds"
    case ticketsOfferSeconds = "tickets.offerSeconds"
    case securityDeclinesPerUser = "security.declinesPerUser"
    case securityDeclinesPerAddress = "security.declinesPerAddress"
    case notificationsUnconfirmedPerDay = "notifications.unconfirmedPerDay"
    case eventsListing = "events.listing"
    case dispatchSocialSecrets = "dispatch.socialSecrets"

    /// The names of all settings that a node takes.
    static let allNames = allCases.map(\.rawValue) + CapabilitySettings.further.map(\.name)

    /// The first components of all setting names.
    static let sections = Set(allNames.compactMap { $0.split(separator: ".").first.map(String.init) })

    /// `GALA_SECURITY_TOKEN_KEYS`.
    var variable: String { Self.variable(of: rawValue) }

    /// `--security-token-keys`.
    var option: String { Self.option(of: rawValue) }

    static func variable(of name: String) -> String { "GALA_" + words(of: name, separator: "_").uppercased() }

    static func option(of name: String) -> String { "--" + words(of: name, separator: "-") }

    private static func words(of name: String, separator: String) -> String {
        name.reduce(into: "") { words, character in
            if character == "." {
                words += separator
            } else if character.isUppercase, words.last?.isLowercase == true {
                words += separator + character.lowercased()
            } else {
                words += character.lowercased()
            }
        }
    }
}
