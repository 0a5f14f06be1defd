import API
import ArgumentParser
import Domain
import GalaText
import Glibc
import Hummingbird
import Logging
import NIOPosix
import ServiceLifecycle
import UnixSignals

/// Simulates the external services of a local cluster.
struct Sandbox: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sandbox",
        abstract: "Simulate external services for a local cluster: mail, SMS, push, webhooks and payments.",
        discussion: """
            With --smtp and --outbox, receives mail and messages without forwarding them. Each mail is stored as an \
            .eml file in the outbox, which survives restarts. http://HOST:PORT/outbox lists mails and requests to \
            /sms, /push and /hooks/NAME; add ?format=json for JSON.

            It also stands in for Twilio (set twilio.url to http://HOST:PORT), and for browsers with Web Push: \
            GET /web-push/NAME returns a subscription to register, and the outbox shows its messages decrypted.

            With --inbound, mail to addresses that start with "bounce" bounces: the nodes receive a report that the \
            mailbox does not exist. Mail to the domain mistyped.invalid is always deferred with 450.

            With --directory and --secrets, acts as a test payment gateway with a subset of Stripe's API. The card \
            token determines the outcome: tok_ok, tok_declined, tok_late, tok_late_declined, tok_timeout, tok_twice, \
            tok_early, tok_reordered, tok_action, tok_refund_late, tok_refund_fails, tok_dispute_won, \
            tok_dispute_lost, tok_chargeCustomerFail, tok_do_not_try_again, tok_authentication_required, tok_wrong_mode.

            The gateway also serves the pages of Checkout Sessions, where 4242 4242 4242 4242 pays and \
            4000 0000 0000 0002 is declined. At http://HOST:PORT/dashboard you can refund or dispute a payment, pay \
            out the balance, pause the account, and restrict the API key or let it expire.

            EXAMPLES
              gala sandbox --smtp 127.0.0.1:7202 --outbox var/outbox
              gala sandbox --smtp 127.0.0.1:7202 --outbox var/outbox \\
                --inbound http://127.0.0.1:7001/v1/inbound --inbound-secrets var/security/inbound.json
              curl 'http://127.0.0.1:7201/outbox?format=json&to=ada@example.org'
              gala sandbox --directory var/gateway --secrets var/security/gateway.json \\
                --callbacks http://127.0.0.1:7001/v1/gateway/callbacks
            """
    )

    @Option(help: ArgumentHelp("The HTTP listen address; must be loopback.", valueName: "host:port"))
    var listen = "127.0.0.1:7201"
    @Option(help: ArgumentHelp("The SMTP listen address; must be loopback.", valueName: "host:port"))
    var smtp: String?
    @Option(help: ArgumentHelp("The directory for received mail and requests.", valueName: "directory"))
    var outbox: String?
    @Option(help: ArgumentHelp("The maximum number of outbox items. The oldest are removed.", valueName: "number"))
    var keep = Outbox.Limits().items
    @Option(help: ArgumentHelp("Refuse mail beyond this rate with 454, as a provider does.", valueName: "number"))
    var mailsPerSecond: Int?
    @Option(help: ArgumentHelp("The URLs for bounces: http://HOST:PORT/v1/inbound,…", valueName: "url,…"))
    var inbound: String?
    @Option(help: ArgumentHelp("The nodes' inbound.secrets file.", valueName: "file"))
    var inboundSecrets: String?

    @Option(help: ArgumentHelp("The directory for the payment gateway's journal.", valueName: "directory"))
    var directory: String?
    @Option(
        help: ArgumentHelp("The nodes' gateway.secrets file: API key and callback secrets.", valueName: "file")
    )
    var secrets: String?
    @Option(help: ArgumentHelp("The callback URLs, tried in order until one returns 2xx.", valueName: "url,…"))
    var callbacks: String?

    @Option(help: ArgumentHelp("Whether the account has Stripe's Managed Payments by default.", valueName: "state"))
    var managedPayments = ManagedPayments.off

    func validate() throws {
        _ = try Self.address(listen, "--listen")
        if let smtp { _ = try Self.address(smtp, "--smtp") }
        guard (smtp == nil) == (outbox?.isEmpty != false), (directory?.isEmpty != false) == (secrets == nil),
            smtp != nil || secrets != nil
        else {
            throw ValidationError(
                """
                --smtp and --outbox must be given, as in --smtp 127.0.0.1:7202 --outbox var/outbox; or --directory and \
                --secrets, as in --directory var/gateway --secrets var/security/gateway.json; or all four
                """
            )
        }
        guard (1...1_000_000).contains(keep) else { throw ValidationError("--keep must be from 1 to 1000000") }
        if let mailsPerSecond, mailsPerSecond < 1 || smtp == nil {
            throw ValidationError("--mails-per-second must be at least 1, and needs --smtp")
        }
        guard (inbound == nil) == (inboundSecrets == nil), inbound == nil || smtp != nil else {
            throw ValidationError("--inbound and --inbound-secrets must be given together, and with --smtp")
        }
    }

    private func bouncer() throws -> Bouncer? {
        guard let inbound, let inboundSecrets else { return nil }
        do throws(SecretFile.Unusable) {
            let nodes = inbound.split(separator: ",").map(String.init)
            return Bouncer(nodes: nodes, secret: try InboundSecrets(path: inboundSecrets).secrets[0])
        } catch {
            throw StartFailure("\(inboundSecrets) \(error.rule)")
        }
    }

    func run() async throws {
        LoggingSystem.bootstrap { JSONLogHandler(label: $0, level: .warning) }
        let logger = Logger(label: "sandbox")
        // Disk writes must not block the event loops.
        let threads = NIOThreadPool(numberOfThreads: 4)
        threads.start()
        let router = Router(options: .autoGenerateHeadEndpoints)
        let address = try Self.address(listen, "--listen")
        var services: [any Service] = []
        var greetings: [String] = []
        if let smtp, let outbox {
            var limits = Outbox.Limits()
            limits.items = keep
            let bouncer = try bouncer()
            let kept = try Outbox(directory: outbox, limits: limits)
            do {
                let mails = try await SMTPServer.start(
                    on: Self.address(smtp, "--smtp"),
                    outbox: kept,
                    threads: threads,
                    throttle: mailsPerSecond.map { MailThrottle(perSecond: $0) }
                ) { bouncer?.take($0) }
                services.append(mails)
            } catch {
                throw StartFailure("cannot listen on \(smtp): \(error)")
            }
            OutboxRoutes(outbox: kept, threads: threads).add(to: router)
            MessageRoutes(outbox: kept, threads: threads).add(to: router)
            if let bouncer { services.append(bouncer) }
            greetings.append("mails to smtp://\(smtp), to be read at http://\(listen)/outbox")
        }
        var journal: GatewayJournal?
        if let directory, let secrets {
            let opened = try GatewayJournal(directory: directory)
            journal = opened
            services.append(try gateway(opened, secrets, router))
            greetings.append("payments at http://\(listen)/v1")
        }
        let greeting = "gala sandbox: " + greetings.joined(separator: "; ")
        let pages = Application(
            router: router,
            configuration: .init(address: .hostname(address.host, port: address.port), serverName: "gala-sandbox"),
            onServerRunning: { _ in
                print(greeting)
                // Standard output is fully buffered unless it is a terminal.
                fflush(nil)
            },
            logger: logger
        )
        var group = ServiceGroupConfiguration(
            services: services + [pages],
            gracefulShutdownSignals: [.sigterm, .sigint],
            logger: logger
        )
        group.maximumGracefulShutdownDuration = .seconds(10)
        do { try await ServiceGroup(configuration: group).run() } catch {
            throw StartFailure("the sandbox stopped (\(listen)): \(error)")
        }
        await journal?.shutDown()
        try await threads.shutdownGracefully()
    }

    /// Adds the payment gateway's routes and returns the service that delivers its callbacks.
    private func gateway(
        _ journal: GatewayJournal,
        _ secrets: String,
        _ router: Router<BasicRequestContext>
    ) throws -> any Service {
        let keys: GatewaySecrets
        do throws(SecretFile.Unusable) { keys = try GatewaySecrets(path: secrets) } catch {
            throw StartFailure("\(secrets) \(error.rule)")
        }
        let site = "http://\(listen)"
        let deliveries = GatewayCallbacks(
            journal,
            to: callbacks?.split(separator: ",").map(String.init) ?? [],
            secret: keys.callbackSecrets[0],
            site: site,
            isLive: GatewayRoutes.isLive(keys.apiKey)
        )
        GatewayRoutes(
            journal: journal,
            callbacks: deliveries,
            apiKey: keys.apiKey,
            site: site,
            managedPayments: managedPayments
        ).add(to: router)
        return deliveries
    }

    /// Parses a listen address. It must be loopback, because any client can read all mail.
    static func address(_ text: String, _ option: String) throws -> HostAndPort {
        guard let address = HostAndPort(text) else {
            throw ValidationError(
                "\(option) must be HOST:PORT, with a port from 1 to 65535 (put an IPv6 address in brackets)"
            )
        }
        guard address.isLoopback else {
            throw ValidationError("\(option) must be a loopback address: the sandbox outbox has no authentication")
        }
        return address
    }
}
