import Domain
import DomainHarness
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainNotifications

/// Generates reference pages from the program's declarations. `Tests/Docs` has those that need no build.
@Suite struct ReferenceTests {
    @Test func settingsPageMatchesTheDeclarations() throws {
        let dynamic = ClusterSettings(of: Capabilities.all).all.map {
            ["`\($0.name)`", "`\($0.encodedDefault.typed)`", $0.allowedValues, $0.summary]
        }
        try ReferencePage("settings").expect(
            """
            # Settings

            Set these [for the cluster](../operating/configuration.md#change-settings-at-run-time) or, except for
            `effects`, `site.organization` and `site.operator`, in a node's options, environment or file. The cluster's
            value overrides a node's. A daily limit of 0 allows nothing.
            [Startup settings](startup-settings.md) lists the settings that need a restart.

            \(ReferencePage.table(["setting", "default", "values", "meaning"], dynamic))
            """
        )
    }

    @Test func errorsPageMatchesTheDeclarations() async throws {
        let server = try await TestServer(sandbox: SandboxWorld(), hasMail: true)
        let outsideRoutes: [Problem] = [.methodNotAllowed(allowed: []), .methodUnknown, .restoring]
        let kinds = Set(server.service.chapters.flatMap(\.operations).flatMap(\.allProblems))
            .union(ProblemKind.byCode.values).union(outsideRoutes.map { ProblemKind($0) })
        let rows = kinds.map { ["\($0.status)", "`\($0.code)`", $0.title] }.sorted { $0.lexicographicallyPrecedes($1) }
        try ReferencePage("errors").expect(
            """
            # Errors

            The [API's conventions](../api/conventions.md#errors) describe the format, and when to retry. `/docs` on any
            node lists the errors of each route. A code can apply more widely than its title says: `already-paid` is
            also for dispatch orders. A response's `detail`, if it has one, gives the cause.
            The `errors` of an `invalid` response have further codes, such as `too-short`, which are not listed here.

            \(ReferencePage.table(["status", "code", "title"], rows))
            """
        )
    }

    @Test func keySpacePageMatchesTheDeclarations() throws {
        let owners = Capabilities.all.flatMap { capability in
            let owner = "\(capability)".replacing("Capability", with: "")
            return capability.tables.flatMap(\.declarations).map { ($0.name, owner) }
        }
        let tables = TableCatalog(Capabilities.all).declarations
            .sorted { ($0.table.ordinal, $0.name) < ($1.table.ordinal, $1.name) }
        let rows = tables.map { table in
            let owner = owners.first { $0.0 == table.name }?.1 ?? "Core"
            return [table.number, table.name, owner, table.keyLayout, table.content(among: tables), table.erasure]
        }
        let next = (tables.last?.table.extendedNumber ?? 0) + 1
        try ReferencePage("key-space", in: "Sources/Domain").expect(
            """
            # Key space

            The domain's tables. [Keys](../../docs/internals/keys.md) explains the prefix before each key, and
            [Tables](../../docs/internals/tables.md) the declarations. Tables that share a number differ in the form of their keys.

            The last column says what the erasure of a user does to a table's rows. In a table of organizations, *deleted* applies only to
            the user's personal organization. *Follows its records* marks an index, whose entries change with their records. A value of 1
            is a placeholder, and a *folded* text is normalized so that letter case does not matter.
            Rows with *no personal data* may still hold the user's id. *The books* are financial records, which stay.
            The *first commit* is the one that deletes the account. The *first pass* then makes the other changes,
            and a last pass removes what running requests and jobs have written since.

            Numbers are stored, so they never change and are never reused. The next table is `.extended(\(next))`.

            \(ReferencePage.table(["number", "table", "capability", "key", "value", "on a user's erasure"], rows))
            """
        )
    }

    @Test func notificationsPageMatchesTheTemplates() throws {
        let templates = TemplateCatalog(Capabilities.all).all
        let sections = Topic.allCases.map { topic in
            let kinds = templates.filter { $0.topic == topic }.map(\.name).sorted()
            return "## `\(topic.name)`\n\n" + kinds.map { "- `\($0)`" }.joined(separator: "\n")
        }
        try ReferencePage("notifications").expect(
            """
            # Kinds of notification

            These are the values of a notification's `kind`, by [topic](../api/notifications.md#topics-and-channels).
            Webhooks have their own event types, which `/docs` on any node describes.

            \(sections.joined(separator: "\n\n"))
            """
        )
    }

    @Test func jobKindsPageListsExactlyTheKindsWithHandlers() async throws {
        let server = try await TestServer(sandbox: SandboxWorld(), hasMail: true)
        let handled = server.platform.registry.jobHandlers.map { "\($0.kind.rawValue) \($0.kind.name)" }
        let listed = try ReferencePage("job-kinds", in: "Sources/Domain").read()
            .matches(of: /\| (\d+) \| \[`([a-z0-9-]+)`/)
            .map { "\($0.1) \($0.2)" }
        let mismatches = Set(handled).symmetricDifference(listed).sorted()
        expectEqual(mismatches, [])
    }
}

extension AnySetting {
    fileprivate var allowedValues: String {
        switch form {
        case .integer(let range): "\(range.lowerBound) to \(range.upperBound)"
        case .boolean: "`true`, `false`"
        case .choice(let choices): choices.map { "`\($0)`" }.joined(separator: ", ")
        case .text, .structured: rule
        }
    }
}

extension TableDeclaration {
    fileprivate var number: String {
        if table.extendedNumber > 0 { return "extended \(table.extendedNumber)" }
        return "`0x\(table.rawValue < 16 ? "0" : "")\(String(table.rawValue, radix: 16, uppercase: true))`"
    }

    fileprivate func content(among tables: [TableDeclaration]) -> String {
        let stored =
            switch value {
            case .record(let type): "`\(type)`"
            case .counter: "a counter"
            case .bytes(let description): description
            }
        let indexed = tables.filter { $0.records?.indexes.contains { $0.name == name } ?? false }.map(\.name)
        if indexed.isEmpty { return stored }
        let backfill = index?.backfill.map { ", built by the backfill `\($0.name)`" } ?? ""
        return "\(stored); an index of \(indexed.joined(separator: " and "))\(backfill)"
    }

    fileprivate var erasure: String {
        switch personalData {
        case .none: "no personal data"
        case .deleted: "deleted"
        case .erased(let how): how
        case .retained(let reason): "retained: \(reason)"
        case .derived: "follows its records"
        }
    }
}
