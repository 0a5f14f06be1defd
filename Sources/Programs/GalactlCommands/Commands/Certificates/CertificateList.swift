import ArgumentParser
import FoundationEssentials
import GalaCertificates

extension CertificateCommands {
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the certificates in a directory with their expiry and state.",
            discussion: """
                States: good; ending (expires within a month); expired; early (not yet valid); foreign (not signed by \
                the directory's CA); keyless (key missing or mismatched); unreadable.

                EXAMPLE
                  galactl cert list --directory security
                """
        )

        @Option(help: "The directory of the CA and node certificates.")
        var directory: String
        @Option(help: "The output format.")
        var output = OutputFormat.table

        func run() async throws {
            let now = Date()
            let rows: [Row]
            do throws(CertificateError) {
                rows = try CertificateSummary.list(in: directory, now: now).map { Row($0, now: now) }
            } catch {
                throw Failure.failed("\(error)")
            }
            switch output {
            case .table: Console.write(Row.table(rows).text)
            case .json: try JSONOutput.write(rows)
            }
        }
    }

    struct Row: Encodable {
        let file: String
        let names: [String]
        let notAfter: String?
        let daysLeft: Int?
        let state: String

        init(_ summary: CertificateSummary, now: Date) {
            file = summary.file
            names = summary.names
            notAfter = summary.notAfter?.formatted(.iso8601)
            daysLeft = summary.daysLeft(now: now)
            state = summary.state.rawValue
        }

        static func table(_ rows: [Row]) -> Table {
            Table(
                ["FILE", "STATE", "NOT AFTER", "DAYS", "NAMES"],
                rows.map { row in
                    let names = row.names.isEmpty ? "-" : row.names.joined(separator: ",")
                    return [row.file, row.state, row.notAfter ?? "-", row.daysLeft.map { "\($0)" } ?? "-", names]
                }
            )
        }
    }
}
