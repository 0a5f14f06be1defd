// swift-tools-version: 6.2
import PackageDescription

// MARK: Capabilities

/// The domain's capabilities, each with the capabilities that it may import.
let capabilities: [Target] = [
    .capability("Calendar"),
    .capability("Configuration"),
    .capability("Accounts"),
    .capability("APIKeys", uses: ["Accounts"]),
    .capability("Notifications", uses: ["Accounts", "Calendar", "Configuration"]),
    .capability("Ledger"),
    .capability("Events", uses: ["Accounts", "Ledger", "Notifications"]),
    .capability("Payments", uses: ["Accounts", "Calendar", "Events", "Ledger", "Notifications"]),
    .capability("Donations", uses: ["Accounts", "Configuration", "Events", "Ledger", "Notifications", "Payments"]),
    .capability(
        "RecurringGifts",
        uses: ["Accounts", "Calendar", "Donations", "Events", "Ledger", "Notifications", "Payments"]
    ),
    .capability(
        "Tickets",
        uses: ["Accounts", "Calendar", "Donations", "Events", "Ledger", "Notifications", "Payments"]
    ),
    .capability(
        "Guests",
        uses: ["Accounts", "Donations", "Donors", "Ledger", "Notifications", "Payments", "RecurringGifts", "Tickets"]
    ),
    .capability(
        "Donors",
        uses: [
            "Accounts", "Calendar", "Configuration", "Donations", "Events", "Ledger", "Notifications", "Payments",
            "RecurringGifts", "Tickets",
        ]
    ),
    .capability(
        "Imports",
        uses: ["Accounts", "Calendar", "Donations", "Donors", "Events", "Notifications", "Payments", "Tickets"]
    ),
    .capability(
        "Charities",
        uses: [
            "Accounts", "Calendar", "Configuration", "Donations", "Donors", "Events", "Imports", "Ledger",
            "Notifications", "Payments", "RecurringGifts", "Tickets",
        ]
    ),
    .capability(
        "Commitments",
        uses: [
            "Accounts", "Calendar", "Donations", "Donors", "Events", "Imports", "Ledger", "Notifications", "Payments",
            "Tickets",
        ]
    ),
    .capability("Attachments", uses: ["Accounts", "Configuration"]),
    .capability("Meetings", uses: ["Accounts", "Attachments", "Calendar", "Configuration", "Events", "Notifications"]),
    .capability("Support", uses: ["Accounts", "Attachments", "Calendar", "Configuration", "Notifications"]),
    .capability("Positions", uses: ["Accounts"], libraries: [.heap]),
    .capability(
        "Dispatch",
        uses: ["Accounts", "Calendar", "Configuration", "Events", "Ledger", "Notifications", "Payments", "Positions"]
    ),
    .capability(
        "Analytics",
        uses: [
            "Accounts", "Calendar", "Configuration", "Donations", "Donors", "Events", "Ledger", "Payments", "Tickets",
        ]
    ),
    .capability(
        "Queries",
        uses: [
            "Accounts", "Calendar", "Dispatch", "Donations", "Donors", "Events", "Ledger", "Meetings", "Payments",
            "RecurringGifts", "Tickets",
        ]
    ),
    .capability("Reports", uses: ["Accounts", "Calendar", "Configuration", "Notifications", "Payments", "Queries"]),
    .capability("Backup", uses: ["Accounts"]),
    .capability(
        "Documents",
        uses: [
            "Accounts", "Calendar", "Charities", "Donations", "Events", "Ledger", "Notifications", "Payments",
            "Tickets",
        ]
    ),
    .capability("PersonalData", uses: ["Accounts"]),
]

let capabilityModules: [Target.Dependency] = capabilities.map { .target(name: $0.name) }

// MARK: Product

/// The dependencies of Gala's dependencies, with their tested versions.
let testedIndirectPackages: [(name: String, version: Version, product: String)] = [
    ("swift-algorithms", "1.2.1", "Algorithms"),
    ("swift-async-algorithms", "1.1.4", "AsyncAlgorithms"),
    ("swift-atomics", "1.3.0", "Atomics"),
    ("swift-configuration", "1.4.0", "Configuration"),
    ("swift-distributed-tracing", "1.7.3", "Tracing"),
    ("swift-http-structured-headers", "1.7.0", "StructuredFieldValues"),
    ("swift-metrics", "2.13.0", "Metrics"),
    ("swift-nio-transport-services", "1.28.0", "NIOTransportServices"),
    ("swift-numerics", "1.1.1", "RealModule"),
    ("swift-service-context", "1.5.1", "ServiceContextModule"),
    ("swift-system", "1.8.1", "SystemPackage"),
]

let indirectPackages = Build.pinsVersions ? testedIndirectPackages : []

/// SwiftPM warns of a package that no target names. The condition keeps these products out of the build.
let unusedProducts: [Target.Dependency] = indirectPackages.map {
    .product(name: $0.product, package: $0.name, condition: .when(platforms: [.windows]))
}

let systemLibraries: [Target] = [
    .binding("CArchive", pkgConfig: "libarchive", apt: "libarchive-dev"),
    .binding("CCmark", pkgConfig: "libcmark", apt: "libcmark-dev"),
    .binding("CCurl", pkgConfig: "libcurl", apt: "libcurl4-openssl-dev"),
    .binding("CGMime", pkgConfig: "gmime-3.0", apt: "libgmime-3.0-dev"),
    .binding("CLibXML", pkgConfig: "libxml-2.0", apt: "libxml2-dev"),
    .binding("CLZ4", pkgConfig: "liblz4", apt: "liblz4-dev"),
    .binding("COpenSSL", pkgConfig: "libcrypto", apt: "libssl-dev"),
    .binding("CPango", pkgConfig: "pangocairo", apt: "libpango1.0-dev"),
    .binding("CPrefetch"),
    .binding("CQREncode", pkgConfig: "libqrencode", apt: "libqrencode-dev"),
    .binding("CRocksDB", pkgConfig: "rocksdb", apt: "librocksdb-dev"),
    .binding("CSpawn"),
    .binding("CZlib", pkgConfig: "zlib", apt: "zlib1g-dev"),
    // SwiftPM compiles C targets in reverse alphabetical order. With these names, KVStore does not wait for BoringSSL.
    .target(name: "CStoreChecksum", path: "Sources/Adapters/Bindings/CStoreChecksum"),
    .target(name: "CRocksChecks", dependencies: ["CRocksDB"], path: "Sources/Adapters/Bindings/CRocksChecks"),
]

let store: [Target] = [
    .module("GalaText", in: "Sources/Shared/Text", []),
    .module("Raft", [.deque]),
    .module(
        "KVStore",
        ["CLZ4", "CPrefetch", "CRocksChecks", "CRocksDB", "CStoreChecksum", "GalaText", "Raft", .deque, .heap]
    ),
    .module("GalaCertificates", in: "Sources/Shared/Certificates", ["GalaText", .asn1, .crypto, .x509]),
    .module(
        "GalaNode",
        in: "Sources/Node",
        [
            "GalaCertificates", "KVStore", "Raft",
            .deque, .heap, .logging, .locks, .nio("Core"), .nio("Posix"), .nio("TLS"), .nioSSL,
        ]
    ),
    .module("KVService", in: "Sources/KeyValueService/KVService", ["KVStore", .deque]),
    .module("Simulation", ["KVStore", "Raft", .heap]),
    .module("BackupFormat", in: "Sources/Shared/BackupFormat", ["GalaText"]),
    .module(
        "GalaClient",
        in: "Sources/KeyValueService/Client",
        ["GalaText", .httpClient, .nio("Core"), .nio("HTTP1"), .nio("Posix"), .nioSSL]
    ),
]

let domain: [Target] = [
    .module("DomainCore", in: "Sources/Domain/Core", ["KVStore"]),
    .module("Domain", in: "Sources/Domain/AllCapabilities", ["DomainCore", "KVStore"] + capabilityModules),
    .module("IDGen", ["DomainCore", "KVStore"]),
    .module("ChildProcesses", in: "Sources/Adapters/ChildProcesses", ["CSpawn"]),
    .module("XMLReading", in: "Sources/Adapters/XMLReading", ["CLibXML"]),
    .module("MailParsing", in: "Sources/Adapters/MailParsing", ["CGMime", "CLibXML", .nio("Posix")]),
    .module(
        "Outbound",
        in: "Sources/Adapters/Outbound",
        ["CCurl", "DomainPayments", "KVStore", .crypto, .locks, .nio("Posix")]
    ),
    .module("PaymentSandbox", in: "Sources/Adapters/PaymentSandbox", []),
    .module("PDF", in: "Sources/Adapters/PDF", ["CPango", "DomainCalendar", "DomainCore", .locks, .nio("Posix")]),
]

/// The web layer. Each feature has its routes, pages and templates, and names the features and capabilities below it.
let api: [Target] = [
    .module(
        "APIRequestHandling",
        in: "Sources/API/RequestHandling",
        [
            "COpenSSL", "CZlib", "DomainAPIKeys", "DomainAccounts", "DomainConfiguration",
            .httpTypes, .hummingbird(), .jwt, .lifecycle, .locks, .logging, .nio("Core"), .nio("HTTP1"), .nio("Posix"),
            .nioExtras("HTTPTypes"), .nioSSL,
        ],
        plugins: ["EmbedPageFiles"]
    ),
    .web("SharedServices", on: ["RequestHandling"]),
    .web("Store", on: ["SharedServices"], uses: ["Backup"], ["BackupFormat", "KVService"]),
    .web(
        "SiteServices",
        on: ["SharedServices"],
        uses: ["Attachments", "Charities", "Guests"],
        ["ChildProcesses", "CQREncode", "PDF"]
    ),
    .web("Documentation", on: ["SiteServices"]),
    .web("Positions", on: ["SiteServices"], uses: ["Positions"]),
    .web("Spreadsheets", on: ["SiteServices"], uses: ["Commitments", "Queries"], ["CArchive", "XMLReading"]),
    .pages("PageFramework", on: ["SiteServices"], [.mustache]),
    .pages("Giving", on: ["PageFramework"], uses: ["Commitments", "Dispatch", "Documents"], ["CCmark"]),
    .pages("Tickets", on: ["Giving", "Spreadsheets"], uses: ["Queries"]),
    .pages("Accounts", on: ["Giving"], uses: ["PersonalData"]),
    .pages("Books", on: ["Giving", "Spreadsheets"]),
    .pages("Organizers", on: ["Accounts", "Books", "Tickets"], uses: ["Analytics"]),
    .pages("Office", on: ["PageFramework"], uses: ["Meetings", "Reports", "Support"], ["MailParsing"]),
    .pages("Dispatch", on: ["Giving", "Positions"]),
    .pages("Console", on: ["Giving", "Office", "Store"]),
    .web("FastPath", on: ["Giving", "Positions", "Store"]),
    .module(
        "API",
        in: "Sources/API/HTTPServer",
        [
            "APIConsole", "APIDispatch", "APIDocumentation", "APIFastPath", "APIOrganizers", "Domain",
            .hummingbird("Core"), .hummingbird("TLS"), .nioExtras("HTTPTypesHTTP1"), .nioSSL,
        ]
    ),
    .module(
        "EtcdGateway",
        in: "Sources/KeyValueService/EtcdGateway",
        ["APIStore", "GalaCertificates", .nioExtras("Extras"), .nioExtras("HTTPTypesHTTP1"), .nioHTTP2, .nioSSL]
    ),
    .plugin(name: "EmbedPageFiles", capability: .buildTool(), exclude: ["embed.sh"]),
]

/// The executables hold only their entry points: SwiftPM would pass their linker flags on to the tests.
let programs: [Target] = [
    .module(
        "GalaServer",
        in: "Sources/Programs/Server",
        [
            "API", "BuildInfo", "EtcdGateway", "GalaNode", "IDGen", "MailParsing", "Outbound", "PaymentSandbox",
            .argumentParser, .unixSignals,
        ]
    ),
    .module(
        "GalactlBackup",
        in: "Sources/Programs/GalactlBackup",
        ["BackupFormat", "CCurl", "CLZ4", "DomainCore", "XMLReading", .argumentParser, .crypto]
    ),
    .module(
        "GalactlCommands",
        in: "Sources/Programs/GalactlCommands",
        [
            "BuildInfo", "CSpawn", "ChildProcesses", "GalaCertificates", "GalaClient", "GalactlBackup", "Outbound",
            .httpClient, .nio("HTTP1"), .nioSSL,
        ]
    ),
    .program("gala", ["GalaServer"]),
    .program("galactl", ["Domain", "GalactlCommands"]),
    .program("galasim", ["DomainSimulation", "HistoryFiles", "NamespaceSimulation", "Simulation", .argumentParser]),
    .module("Programs", in: "Sources/Programs/All", ["gala", "galactl"] + unusedProducts),
    .module("BuildInfo", in: "Sources/Programs/BuildInfo", [], plugins: ["GenerateBuildInfo"]),
    .plugin(name: "GenerateBuildInfo", capability: .buildTool(), exclude: ["generate.sh"]),
]

// MARK: Tests

let testSupport: [Target] = [
    .support("RaftScripts", ["Raft"]),
    .support("RaftHarness", ["Raft"]),
    .support("KVStoreSamples", ["KVStore", "Raft"]),
    // Uses `@testable`, so an optimized build needs the Makefile's flags.
    .support("TransactionExplorer", ["KVStore", "Raft"]),
    .support("KVStoreHarness", ["KVStoreSamples", "Simulation"]),
    .support("NamespaceSimulation", ["KVService", "KVStore", "Raft", "Simulation"]),
    .support("HistoryFiles", ["Simulation"]),
    .support("TestTier", []),
    .support("TestAssertions", []),
    .support("SimulationTestSupport", ["Simulation"]),
    .support("APITestSupport", ["API", "DomainHarness", "TestAssertions", .hummingbird("Testing")]),
    .support("EmbeddedNode", ["GalaCertificates", "GalaNode", "KVStore", "Raft", .logging]),
    .support("ModelStore", ["KVStore", "Raft", .locks]),
    .support("DomainHarness", ["Domain", "KVStore", "ModelStore", "PaymentSandbox", "Raft", .locks]),
    .support(
        "DomainSimulation",
        ["Domain", "DomainHarness", "IDGen", "KVStore", "PaymentSandbox", "Raft", "Simulation", .locks]
    ),
]

let testTools: [Target] = [
    .tool("raft-harness", in: "Tools/RaftHarnessCommand", ["RaftHarness", .argumentParser]),
    .tool("transaction-explorer", in: "Tools/TransactionExplorerCommand", ["TransactionExplorer", .argumentParser]),
    .tool("domain-harness", in: "Tools/DomainHarnessCommand", ["DomainHarness", .argumentParser]),
    .tool("pdf-samples", in: "Tools/PDFSamples", ["CQREncode", "PDF"]),
    .tool(
        "job-timers",
        in: "Tools/Timers",
        ["Domain", "EmbeddedNode", "GalaNode", "KVStore", .argumentParser, .logging]
    ),
    .tool(
        "bench-users",
        in: "Tools/BenchUsers",
        [
            "APIRequestHandling", "Domain", "EmbeddedNode", "GalaCertificates", "GalaNode", "IDGen", "KVStore", "Raft",
            .argumentParser, .logging,
        ]
    ),
    .tool(
        "crash-trial",
        in: "EndToEnd/CrashTrial",
        ["KVStore", "Raft", .argumentParser],
        exclude: ["lying-sync.c", "run.sh"]
    ),
    .tool(
        "chaos",
        in: "EndToEnd/Chaos",
        [
            "GalaCertificates", "HistoryFiles", "KVStore", "NamespaceSimulation", "Raft", "Simulation",
            .argumentParser, .httpClient, .nio("Core"), .nio("HTTP1"), .nio("Posix"), .nioSSL,
        ],
        exclude: ["README.md"]
    ),
]

let tests: [Target] = [
    .tests("GalaText", ["GalaText", "Raft"]),
    .tests("Raft", ["RaftHarness", "RaftScripts", "TestTier"], exclude: ["Scripts"]),
    .tests("KVStore", ["KVStoreHarness", "TestTier"]),
    .tests("KVService", ["KVService", "ModelStore", "Raft"]),
    .tests("TransactionExplorer", ["TransactionExplorer"]),
    .tests(
        "Simulation",
        ["HistoryFiles", "KVStoreHarness", "NamespaceSimulation", "SimulationTestSupport", "TestTier"]
    ),
    .tests("Node", ["GalaNode"]),
    .tests("IDGen", ["IDGen", "ModelStore"]),
    .tests("Domain", ["DomainHarness", "MailParsing"]),
    .tests("DomainSimulation", ["DomainSimulation", "SimulationTestSupport", "TestTier"]),
    .tests("MailParsing", ["MailParsing", "Raft"], exclude: ["Fixtures"]),
    .tests("PDF", ["CQREncode", "PDF"]),
    .tests("Outbound", ["GalaServer", "ModelStore", .hummingbird("Testing")]),
    .tests("Gala", ["GalaServer"]),
    .tests("Galactl", ["DomainHarness", "GalactlCommands", "TestTier"]),
    .webTests("RequestHandling", [.nio("Embedded")]),
    .webTests("Store"),
    .webTests("Accounts"),
    .webTests("Giving"),
    .webTests("Tickets"),
    .webTests("Books", ["TestTier"], exclude: ["Donors/Exports"]),
    .webTests("Office", ["TestTier"]),
    .webTests("Dispatch", ["TestTier"]),
    .webTests("Console"),
    .webTests("HTTPServer", ["EtcdGateway", "GalaCertificates"]),
    .tests("API", in: "Tests/API/CrossFeature", ["APITestSupport"], exclude: ["Responses/Scripts"]),
]

let package = Package(
    name: "gala",
    products: [
        .library(name: "Raft", targets: ["Raft"]),
        .library(name: "KVStore", targets: ["KVStore"]),
        .library(name: "KVStoreSamples", targets: ["KVStoreSamples"]),
        .library(name: "Domain", targets: ["Domain"]),
        .library(name: "IDGen", targets: ["IDGen"]),
        // For benchmarks that compare the engine with plain RocksDB.
        .library(name: "CRocksDB", targets: ["CRocksDB"]),
        .library(name: "GalaNode", targets: ["GalaNode"]),
        .library(name: "GalaCertificates", targets: ["GalaCertificates"]),
        .library(name: "GalaClient", targets: ["GalaClient"]),
        .executable(name: "gala", targets: ["gala"]),
        .executable(name: "galactl", targets: ["galactl"]),
    ],
    dependencies: [
        .github("apple/swift-argument-parser", "1.8.2"),
        .github("apple/swift-asn1", "1.7.4"),
        .github("apple/swift-certificates", "1.21.1"),
        .github("apple/swift-collections", "1.6.0"),
        .github("apple/swift-crypto", "4.5.2"),
        .github("apple/swift-http-types", "1.8.0"),
        .github("apple/swift-log", "1.16.2"),
        .github("apple/swift-nio", "2.101.2"),
        .github("apple/swift-nio-extras", "1.35.2"),
        .github("apple/swift-nio-http2", "1.46.0"),
        .github("apple/swift-nio-ssl", "2.37.6"),
        // Keep this to one trait: SwiftPM passes several in a random order, and each change recompiles the package.
        .github("hummingbird-project/hummingbird", "2.28.1", traits: ["FullFoundation"]),
        .github("hummingbird-project/swift-mustache", "2.1.1"),
        .github("swift-server/async-http-client", "1.37.0"),
        .github("swift-server/swift-service-lifecycle", "2.13.0"),
        .github("vapor/jwt-kit", "5.7.1"),
    ] + indirectPackages.map { .github("apple/\($0.name)", $0.version) },
    targets: [
        systemLibraries, store, domain, capabilities, api, programs, testSupport, testTools, tests,
    ].flatMap { $0 },
    cxxLanguageStandard: .cxx17
)

// This target brings its own entry point, which `swift test` cannot filter. Only the optimized build needs it.
if Build.current == .staticRuntime || Build.current == .sharedRuntime {
    package.targets.append(.tests("Runner", in: "Tests/Runner/RunnerTests", []))
}

if Build.current == .fuzzing {
    package.targets += [
        .target(name: "CFuzzer", path: "Fuzz/Sources/CFuzzer"),
        .module("FuzzSupport", in: "Fuzz/Sources/FuzzSupport", ["CFuzzer"]),
        .executableTarget(
            name: "fuzz-parsers",
            dependencies: ["API", "EtcdGateway", "FuzzSupport", .nio("Embedded")],
            path: "Fuzz/Sources/Parsers",
            swiftSettings: Build.settings,
            // The linker must drop libFuzzer's own `main`, which refers to an entry point that does not exist.
            linkerSettings: [.unsafeFlags(["-sanitize=fuzzer", "-Xlinker", "--gc-sections"])]
        ),
    ]
}

// SwiftPM recompiles a target only if a direct dependency has changed. A module in between may stay the same, which would
// leave its users compiled against outdated struct layouts. So each target depends directly on all modules below it.
var modulesBelow: [String: Set<String>] = [:]
@MainActor func modules(below target: Target) -> Set<String> {
    if let known = modulesBelow[target.name] { return known }
    let direct = package.targets.filter { $0.type == .regular && target.dependencyNames.contains($0.name) }
    let all = direct.reduce(Set(direct.map(\.name))) { $0.union(modules(below: $1)) }
    modulesBelow[target.name] = all
    return all
}
for target in package.targets {
    target.dependencies += modules(below: target).subtracting(target.dependencyNames).sorted().map { .target(name: $0) }
}

// MARK: Build settings

/// The Makefile's builds, selected by `GALA_BUILD`. Without the variable, no library product has unsafe flags.
enum Build: String {
    /// The one build that is run, tested and packaged. It allows `@testable`, and links the Swift runtime statically:
    /// the programs are faster, and need no toolchain to run.
    case staticRuntime = "static"
    /// The same, for a toolchain without a static runtime.
    case sharedRuntime = "shared"
    /// Adds libFuzzer's instrumentation to the domain and the API of a debug build.
    case fuzzing

    static let current = Context.environment["GALA_BUILD"].flatMap(Build.init)

    /// The Makefile builds exactly the tested versions of all packages. A package that depends on Gala gets ranges, so
    /// that it can take their fixes.
    static let pinsVersions = Context.environment["PIN_GALA_PACKAGES"] == "1"

    static let language: [SwiftSetting] = [
        .swiftLanguageMode(.v6),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("InternalImportsByDefault"),
        .enableUpcomingFeature("MemberImportVisibility"),
        .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
        .enableUpcomingFeature("InferIsolatedConformances"),
    ]

    static let settings = language + [.treatAllWarnings(as: .error)]

    /// `-O`: the modules on the path of a store operation, a wallet donation or a scan, and the simulators.
    static let hotModules: Set = [
        "API", "APIRequestHandling", "BackupFormat", "DomainCore", "DomainDonations", "DomainLedger", "DomainPositions",
        "DomainQueries", "EtcdGateway", "GalaNode", "GalaText", "IDGen", "KVService", "KVStore", "Raft", "RaftHarness",
        "Simulation", "TransactionExplorer",
    ]

    /// `-Onone`, which compiles in a third of the time: the modules whose optimization saves no common operation more
    /// than 5 %, and that do not loop over the bytes of large inputs. Decision 47 has the rule.
    static let coldModules: Set = [
        "APIAccounts", "APIBooks", "APIConsole", "APIDispatch", "APIDocumentation", "APIOffice", "APIOrganizers",
        "APITestSupport", "APITickets", "DomainAnalytics", "DomainAttachments", "DomainCharities", "DomainCommitments",
        "DomainDispatch", "DomainDocuments", "DomainEvents", "DomainGuests", "DomainHarness", "DomainMeetings",
        "DomainPayments", "DomainPersonalData", "DomainReports", "DomainSimulation", "DomainSupport", "DomainTickets",
        "EmbeddedNode", "GalaCertificates", "GalaClient", "GalaServer", "GalactlCommands", "HistoryFiles",
        "NamespaceSimulation", "PaymentSandbox", "RaftScripts", "SimulationTestSupport", "TestAssertions", "galasim",
    ]

    /// All other modules are optimized for size.
    static func settings(for module: String) -> [SwiftSetting] {
        if current == .fuzzing, module.hasPrefix("Domain") || module.hasPrefix("API") || module == "EtcdGateway" {
            return settings + [.unsafeFlags(["-sanitize=fuzzer"])]
        }
        return settings(
            optimization: hotModules.contains(module) ? "-O" : coldModules.contains(module) ? "-Onone" : "-Osize"
        )
    }

    /// Optimizing tests takes longer than running them. Their hot loops are in support targets.
    static let testSettings = settings(optimization: "-Onone")

    private static func settings(optimization: String) -> [SwiftSetting] {
        guard current != nil else { return settings }
        return settings + [.unsafeFlags(["-enable-testing", optimization], .when(configuration: .release))]
    }

    /// Modules compiled for the shared runtime do not name the static runtime's internal libraries, so they are listed.
    static var linkerSettings: [LinkerSetting] {
        guard current == .staticRuntime else { return [] }
        let libraries = [
            "CoreFoundation", "_FoundationICU", "_FoundationCShims", "_FoundationCollections", "swiftSynchronization",
        ]
        return [.unsafeFlags(["-static-stdlib"] + libraries.map { "-l\($0)" } + staticRocksDB)]
    }

    /// pkg-config and the module map name the shared library, so lld has to ignore it. See decision 23.
    private static let staticRocksDB = [
        "-Xlinker", "--remap-inputs=*/librocksdb.so=/dev/null", "-l:librocksdb.a", "-lbz2", "-llz4", "-lsnappy", "-lz",
        "-lzstd", "-lstdc++", "-lm",
    ]
}

extension Package.Dependency {
    static func github(_ repository: String, _ tested: Version, traits: Set<Trait> = [.defaults]) -> Package.Dependency
    {
        let url = "https://github.com/\(repository)"
        return Build.pinsVersions
            ? .package(url: url, exact: tested, traits: traits) : .package(url: url, from: tested, traits: traits)
    }
}

extension Target {
    var dependencyNames: [String] {
        dependencies.compactMap {
            switch $0 {
            case .byNameItem(let name, _), .targetItem(let name, _): name
            default: nil
            }
        }
    }

    static func binding(_ name: String, pkgConfig: String? = nil, apt: String? = nil) -> Target {
        .systemLibrary(
            name: name,
            path: "Sources/Adapters/Bindings/\(name)",
            pkgConfig: pkgConfig,
            providers: apt.map { [.apt([$0])] }
        )
    }

    static func capability(_ name: String, uses others: [String] = [], libraries: [Dependency] = []) -> Target {
        let dependencies = others.map { Dependency.target(name: "Domain\($0)") } + libraries
        return module("Domain\(name)", in: "Sources/Domain/\(name)", ["DomainCore", "KVStore"] + dependencies)
    }

    /// A target of the web layer, on top of other `features`, that `uses` further capabilities.
    static func web(
        _ name: String,
        on features: [String],
        uses capabilities: [String] = [],
        _ libraries: [Dependency] = []
    ) -> Target {
        let names = features.map { "API\($0)" } + capabilities.map { "Domain\($0)" }
        return module("API\(name)", in: "Sources/API/\(name)", names.map { .target(name: $0) } + libraries)
    }

    /// A web target with templates, translations or assets.
    static func pages(
        _ name: String,
        on features: [String],
        uses capabilities: [String] = [],
        _ libraries: [Dependency] = []
    ) -> Target {
        let target = web(name, on: features, uses: capabilities, libraries)
        target.plugins = ["EmbedPageFiles"]
        return target
    }

    static func module(
        _ name: String,
        in path: String? = nil,
        _ dependencies: [Dependency],
        plugins: [PluginUsage] = []
    ) -> Target {
        .target(
            name: name,
            dependencies: dependencies,
            path: path,
            swiftSettings: Build.settings(for: name),
            plugins: plugins
        )
    }

    static func program(_ name: String, _ dependencies: [Dependency]) -> Target {
        .executableTarget(
            name: name,
            dependencies: dependencies,
            path: "Sources/Programs/\(name)",
            swiftSettings: Build.settings(for: name),
            linkerSettings: Build.linkerSettings
        )
    }

    static func support(_ name: String, _ dependencies: [Dependency]) -> Target {
        module(name, in: "Tests/Support/\(name)", dependencies)
    }

    static func tool(_ name: String, in folder: String, _ dependencies: [Dependency], exclude: [String] = []) -> Target
    {
        .executableTarget(
            name: name,
            dependencies: dependencies,
            path: "Tests/\(folder)",
            exclude: exclude,
            swiftSettings: Build.testSettings,
            linkerSettings: Build.linkerSettings
        )
    }

    static func tests(
        _ name: String,
        in path: String? = nil,
        _ dependencies: [Dependency],
        exclude: [String] = []
    ) -> Target {
        .testTarget(
            name: "\(name)Tests",
            dependencies: dependencies + ["TestAssertions"],
            path: path,
            exclude: exclude,
            swiftSettings: Build.testSettings
        )
    }

    static func webTests(_ feature: String, _ dependencies: [Dependency] = [], exclude: [String] = []) -> Target {
        tests("API\(feature)", in: "Tests/API/\(feature)", ["APITestSupport"] + dependencies, exclude: exclude)
    }
}

extension Target.Dependency {
    static var argumentParser: Self { .product(name: "ArgumentParser", package: "swift-argument-parser") }
    static var asn1: Self { .product(name: "SwiftASN1", package: "swift-asn1") }
    static var crypto: Self { .product(name: "Crypto", package: "swift-crypto") }
    static var deque: Self { .product(name: "DequeModule", package: "swift-collections") }
    static var heap: Self { .product(name: "HeapModule", package: "swift-collections") }
    static var httpClient: Self { .product(name: "AsyncHTTPClient", package: "async-http-client") }
    static var httpTypes: Self { .product(name: "HTTPTypes", package: "swift-http-types") }
    static var jwt: Self { .product(name: "JWTKit", package: "jwt-kit") }
    static var lifecycle: Self { .product(name: "ServiceLifecycle", package: "swift-service-lifecycle") }
    static var locks: Self { nio("ConcurrencyHelpers") }
    static var logging: Self { .product(name: "Logging", package: "swift-log") }
    static var mustache: Self { .product(name: "Mustache", package: "swift-mustache") }
    static var nioHTTP2: Self { .product(name: "NIOHTTP2", package: "swift-nio-http2") }
    static var nioSSL: Self { .product(name: "NIOSSL", package: "swift-nio-ssl") }
    static var unixSignals: Self { .product(name: "UnixSignals", package: "swift-service-lifecycle") }
    static var x509: Self { .product(name: "X509", package: "swift-certificates") }

    static func hummingbird(_ suffix: String = "") -> Self {
        .product(name: "Hummingbird\(suffix)", package: "hummingbird")
    }
    static func nio(_ suffix: String) -> Self { .product(name: "NIO\(suffix)", package: "swift-nio") }
    static func nioExtras(_ suffix: String) -> Self { .product(name: "NIO\(suffix)", package: "swift-nio-extras") }
}
