import Domain
import KVStore

extension StartupSetting {
    static let all = [
        Self(
            .clusterID,
            "name",
            .required,
            "The name of the cluster, the same on every node: at most 16 characters of `a-z`, `0-9` and `-`."
        ),
        Self(
            .clusterPeers,
            "list",
            .defaults(to: "no other nodes"),
            """
            The node numbers and their `node.listen` addresses: `{"1": "host:port", …}` in the file, \
            `1=host:port,2=host:port` elsewhere.
            """
        ),
        Self(
            .nodeID,
            "number",
            .integer(Configuration.nodeIDs, default: nil),
            "The number of this node. A data directory is permanently bound to one node number."
        ),
        Self(
            .nodeListen,
            "host:port",
            .required,
            "The address for connections from other nodes. Write an IPv6 address in brackets."
        ),
        Self(
            .nodeZone,
            "name",
            .optional,
            """
            The node's failure domain, such as a rack or a data centre, in at most 63 bytes. The voting replicas of \
            each partition are spread over the zones.
            """
        ),
        Self(
            .nodeJoin,
            "true|false",
            .defaults(to: "`false`"),
            "Whether the node was added to a running cluster. `galactl node join` and `replace` set it."
        ),
        Self(
            .nodeCertificate,
            "file",
            .optional,
            """
            The PEM certificate for mutual TLS between nodes. It is required unless all nodes are on the loopback \
            interface.
            """
        ),
        Self(.nodeKey, "file", .optional, "The private key of `node.certificate`."),
        Self(
            .nodeAuthority,
            "file",
            .optional,
            "The CA certificate that verifies the other nodes. It is required with `node.certificate`."
        ),
        Self(.httpListen, "host:port", .required, "The address for HTTP."),
        Self(
            .httpCertificate,
            "file",
            .optional,
            "The PEM certificate chain for HTTPS. Without it, the node serves plain HTTP."
        ),
        Self(.httpKey, "file", .optional, "The private key of `http.certificate`."),
        Self(
            .httpConnections,
            "number",
            .integer(1...1_000_000, default: 10_000),
            """
            The most concurrent HTTP connections. A tenth more are accepted, for `/livez` and `/metrics` only. A node \
            lowers the value to fit the open-file limit, and warns.
            """
        ),
        Self(
            .httpTrustedProxies,
            "list",
            .optional,
            """
            The IP addresses and CIDR networks of reverse proxies: `["10.0.0.0/8", "::1"]` in the file, \
            `10.0.0.0/8,::1` elsewhere. Host names and `/0` are refused.
            """
        ),
        Self(
            .etcdListen,
            "host:port",
            .optional,
            "The address for etcd's clients. Without it, the etcd gateway is off."
        ),
        Self(
            .etcdNamespace,
            "name",
            .optional,
            "The namespace that etcd's clients use without a login. It is allowed only on a loopback address."
        ),
        Self(.etcdURLs, "list", .optional, "The URL of each node's etcd gateway: `1=https://HOST:PORT,2=…`."),
        Self(
            .etcdClientAuthority,
            "file",
            .optional,
            "The CA certificate that verifies the certificates of etcd's clients."
        ),
        Self(.dataDirectory, "directory", .required, "The directory for the log and the tables."),
        Self(
            .memory,
            "size",
            .defaults(to: "the cgroup's limit, or the machine's memory"),
            "The memory for which the node sizes its storage engine: `4GiB`, `1536MiB` or bytes, at least 1 GiB."
        ),
        Self(
            .storePartitions,
            "number",
            .integer(PartitionLayout.counts, default: PartitionLayout.usualCount),
            """
            The number of partitions of a new cluster. Use 4 for three nodes, and 8 for up to seven nodes. An existing \
            cluster ignores it.
            """
        ),
        Self(
            .storeRetentionSeconds,
            "seconds",
            .integer(30...604_800, default: 3_600),
            "How long the old versions of changed or deleted data stay readable."
        ),
        Self(
            .storeMaxClockStepSeconds,
            "seconds",
            .integer(60...31_536_000, default: 86_400),
            """
            The longest jump of the clocks, or outage of all nodes, that cluster time follows without a confirmation.
            """
        ),
        Self(
            .placementBytesPerSecond,
            "bytes",
            .integer((1 << 20)...(1 << 34), default: 32 << 20),
            "The rate at which this node copies partitions to other nodes."
        ),
        Self(
            .placementDeadSeconds,
            "seconds",
            .integer(5...86_400, default: 300),
            "How long a node must be silent before its replicas are rebuilt on other nodes."
        ),
        Self(
            .placementMaxPartitions,
            "number",
            .integer(1...4_096, default: 1_024),
            "The number of partitions at which the cluster stops splitting them."
        ),
        Self(
            .placementMergeSeconds,
            "seconds",
            .integer(0...2_592_000, default: 3_600),
            "How long two partitions must be nearly idle before they are merged automatically. 0 means never."
        ),
        Self(
            .placementSplitBytes,
            "bytes",
            .integer(0...(1 << 40), default: 256 << 20),
            "The size at which a partition is split automatically. 0 means never."
        ),
        Self(
            .placementSplitRequestsPerSecond,
            "number",
            .integer(0...10_000_000, default: 2_000),
            "The load at which a partition is split automatically. 0 means never."
        ),
        Self(.securityAccounts, "file", .required, "The file with the operators' accounts."),
        Self(.securityTokenKeys, "file", .required, "The file with the keys that sign access tokens."),
        Self(
            .siteEnabled,
            "true|false",
            .defaults(to: "`true`"),
            """
            Whether the node serves the site. With `false`, it serves only the key-value service and the console.
            """
        ),
        Self(.siteURL, "url", .defaults(to: NotificationSettings().siteURL), "The base URL of links in messages."),
        Self(
            .mailURL,
            "url",
            .optional,
            """
            The mail server: `smtp://HOST:PORT`, encrypted with STARTTLS, or `smtps://HOST:PORT`. Without it, Gala \
            sends no email.
            """
        ),
        Self(
            .mailTLS,
            "required|none",
            .defaults(to: "`required`"),
            "`none` disables the encryption of mail. It is allowed only for a loopback address."
        ),
        Self(
            .mailAuthority,
            "file",
            .defaults(to: "the system's CAs"),
            "The PEM file with the CA certificates that verify the mail server."
        ),
        Self(
            .mailConnections,
            "number",
            .integer(1...32, default: 4),
            "The number of this node's connections to the mail server."
        ),
        Self(
            .mailFrom,
            "sender",
            .defaults(to: "`Gala <gala@localhost>`"),
            "The sender of all emails. Its domain needs SPF, DKIM and DMARC."
        ),
        Self(.outboundProxy, "url", .optional, "The proxy for outgoing HTTP requests: `http://HOST:PORT`."),
        Self(
            .incidentsWebhook,
            "url",
            .optional,
            "The URL that every incident is posted to: `https:`, or `http:` to a loopback address."
        ),
        Self(
            .incidentsGraceSeconds,
            "seconds",
            .integer(5...3_600, default: 300),
            "How long a check must fail before it is an incident."
        ),
        Self(
            .smsURL,
            "url",
            .optional,
            "The URL of your adapter for text messages: `https:`, or `http:` to a loopback address."
        ),
        Self(
            .pushURL,
            "url",
            .optional,
            "The URL of your adapter for push messages: `https:`, or `http:` to a loopback address."
        ),
        Self(
            .twilioAccount,
            "sid",
            .optional,
            """
            The SID of the Twilio account that sends text messages, `AC…`. Set it together with `twilio.from` and \
            `twilio.secrets`, in place of `sms.url`.
            """
        ),
        Self(
            .twilioFrom,
            "sender",
            .optional,
            """
            The sender at Twilio: a phone number with its country code, a short code, an alphanumeric sender ID, or a \
            messaging service SID, `MG…`.
            """
        ),
        Self(
            .twilioSecrets,
            "file",
            .optional,
            """
            The file with Twilio's credentials: `{"apiKey": "SK…", "apiSecret": "…"}` or `{"authToken": "…"}`.
            """
        ),
        Self(
            .twilioURL,
            "url",
            .defaults(to: "https://api.twilio.com"),
            "The base URL of Twilio's API. `http:` is allowed only to a loopback address."
        ),
        Self(
            .notificationsSecrets,
            "file",
            .optional,
            """
            The file with the keys and credentials for messages and their links. It is required with `mail.url`, \
            `sms.url` or `push.url`.
            """
        ),
        Self(
            .inboundSecrets,
            "file",
            .optional,
            """
            The file with the secrets that sign inbound mail and bounces: `{"secrets": ["…"]}`, each 16 to 200 bytes. \
            All of them are accepted.
            """
        ),
        Self(
            .dispatchSocialSecrets,
            "file",
            .optional,
            """
            The file with the secrets that sign posts from social networks: `{"secrets": ["whsec_…"]}`, each 24 to 64 \
            bytes in base64. All of them are accepted.
            """
        ),
        Self(
            .webhooksPrivateAddresses,
            "refuse|allow",
            .defaults(to: "`refuse`"),
            """
            With `allow`, webhook URLs and Web Push endpoints may point to private and loopback addresses, and may \
            use `http:`.
            """
        ),
        Self(
            .gatewayURL,
            "url",
            .optional,
            """
            A payment gateway that implements Stripe's API, such as `https://api.stripe.com`. `http:` is allowed only \
            to a loopback address.
            """
        ),
        Self(
            .gatewaySecrets,
            "file",
            .optional,
            """
            The file with the gateway's secrets: `{"apiKey": "…", "callbackSecrets": ["…"]}`. It is required with \
            `gateway.url`.
            """
        ),
        Self(
            .gatewayCurrencies,
            "list",
            .defaults(to: "all"),
            "The currencies that are accepted for card payments, such as `USD,EUR`."
        ),
        Self(
            .gatewayMethods,
            "list",
            .defaults(to: "`card`"),
            "The methods for one-time payments, such as `card,paypal,ideal`. The list must include `card`."
        ),
        Self(
            .gatewayCardPage,
            "url",
            .optional,
            "A card page of your own. Without it, the web pages use the gateway's hosted checkout."
        ),
    ]
}
