import ArgumentParser
import FoundationEssentials
import GalaClient

enum OutputFormat: String, ExpressibleByArgument, CaseIterable {
    case table
    case json
}

/// Options shared by all commands that connect to a cluster.
struct ConnectionOptions: ParsableArguments {
    private static let local = "http://127.0.0.1:7001,http://127.0.0.1:7002,http://127.0.0.1:7003"

    @Option(
        help: ArgumentHelp(
            "Comma-separated node URLs, tried in order. Default: those in the credentials file.",
            discussion: "Falls back to the local cluster: \(Self.local).",
            valueName: "url,…"
        )
    )
    var endpoint: String?
    @Option(
        help: ArgumentHelp(
            "The access token or API key. Default: GALA_TOKEN, then ./var/admin.json, then /etc/gala/admin.json.",
            discussion: "A credentials file is used only for its own endpoints."
        )
    )
    var token: String?
    @Option(help: ArgumentHelp("A file with the access token or API key.", valueName: "file"))
    var tokenFile: String?
    @Option(
        help: ArgumentHelp(
            "The PEM file of trusted CAs for HTTPS. Default: GALA_AUTHORITY, then the system trust store.",
            discussion: "The credentials file can also name a CA file for its own endpoints.",
            valueName: "file"
        )
    )
    var authority: String?
    @Option(help: "The output format.")
    var output = OutputFormat.table
    @Option(
        help: ArgumentHelp(
            "The response timeout in seconds. Default: 10, or more for long commands such as verify.",
            valueName: "seconds"
        )
    )
    var timeout: Int?

    /// In seconds.
    static let defaultTimeout = 10

    func validate() throws {
        guard (1...3_600).contains(timeout ?? Self.defaultTimeout) else {
            throw ValidationError("--timeout must be from 1 to 3600")
        }
        _ = try endpoints()
        _ = try authorities()
        if token != nil, tokenFile != nil { throw ValidationError("--token and --token-file are mutually exclusive") }
    }

    /// Returns the base URLs, without trailing slashes.
    func endpoints(_ credentials: Credentials? = Credentials.find()) throws -> [String] {
        let endpoints = Self.addresses(endpoint ?? credentials?.endpoint ?? Self.local)
        guard !endpoints.isEmpty else { throw ValidationError("--endpoint must name at least one node") }
        for endpoint in endpoints where !endpoint.hasPrefix("http://") && !endpoint.hasPrefix("https://") {
            throw ValidationError("--endpoint must be http://HOST:PORT or https://HOST:PORT, not \(endpoint)")
        }
        return endpoints
    }

    private static func addresses(_ text: String) -> [String] {
        text.split(separator: ",").map { String($0.hasSuffix("/") ? $0.dropLast() : $0) }
    }

    /// Whether all endpoints are among those of the credentials. Their token and password are never sent to any other.
    private func targetsOnlyEndpointsOf(_ credentials: Credentials) -> Bool {
        guard let endpoint else { return true }
        return Set(Self.addresses(endpoint)).isSubset(of: Self.addresses(credentials.endpoint ?? Self.local))
    }

    /// Returns the token from `--token`, `--token-file` or `GALA_TOKEN`.
    private func givenToken() throws -> String? {
        if let token { return token }
        if let tokenFile {
            guard let text = (try? String(contentsOfFile: tokenFile, encoding: .utf8))?.trimmed.nonEmpty,
                text.utf8.allSatisfy({ (33...126).contains($0) })
            else { throw Failure.usage("--token-file must be a readable file with one token, but \(tokenFile) is not") }
            return text
        }
        guard let token = ProcessInfo.processInfo.environment["GALA_TOKEN"], !token.isEmpty else { return nil }
        return token
    }

    private var givenTokenOrigin: String {
        if token != nil { return "The token is from --token." }
        if let tokenFile { return "The token is from \(tokenFile)." }
        return "The token is from GALA_TOKEN. To use the operator's login instead, run: unset GALA_TOKEN"
    }

    /// Says why a request has no token, although there are credentials.
    private static func withheldAdvice(_ credentials: Credentials) -> String {
        let file = credentials.path ?? "the credentials file"
        return """
            The login in \(file) was not used, because it is only for \(credentials.endpoint ?? local). Give --token or \
            GALA_TOKEN. If --endpoint names nodes of the same cluster, you can add them to "endpoint" in that file instead.
            """
    }

    func authorityFile(_ credentials: Credentials? = Credentials.find()) -> String? {
        let known = credentials.flatMap { targetsOnlyEndpointsOf($0) ? $0.authority : nil }
        return (authority ?? ProcessInfo.processInfo.environment["GALA_AUTHORITY"] ?? known)?.nonEmpty
    }

    /// Returns the file of trusted CAs after checking it; nil for the system's trust store.
    func authorities(_ credentials: Credentials? = Credentials.find()) throws -> String? {
        guard let file = authorityFile(credentials) else { return nil }
        guard AuthorityFile(file) != nil else {
            throw ValidationError("--authority must be a file of PEM certificates, but \(file) is not")
        }
        return file
    }

    /// Runs `body` with a connection and closes it afterwards.
    ///
    /// - Parameter usualTimeout: The timeout in seconds if `--timeout` is not given.
    func withCluster<Value>(
        defaultTimeout: Int = Self.defaultTimeout,
        credentials: Credentials? = Credentials.find(),
        _ body: (ClusterConnection) async throws -> Value
    ) async throws -> Value {
        let givenToken = try givenToken()
        if givenToken == nil, credentials == nil, let file = Credentials.hidden() {
            throw Failure.failed("no permission to read the token in \(file): use sudo or --token")
        }
        let login = credentials.flatMap { givenToken == nil && targetsOnlyEndpointsOf($0) ? $0 : nil }
        var connection = ClusterConnection(
            endpoints: try endpoints(credentials),
            token: givenToken ?? login?.token,
            credentials: login,
            authorities: try authorities(credentials),
            timeoutSeconds: timeout ?? defaultTimeout
        )
        if givenToken != nil {
            connection.tokenOrigin = givenTokenOrigin
        } else if login == nil {
            connection.tokenOrigin = credentials.map(Self.withheldAdvice) ?? Credentials.missingAdvice
        }
        do {
            let value = try await body(connection)
            await connection.close()
            return value
        } catch {
            await connection.close()
            throw error
        }
    }
}
