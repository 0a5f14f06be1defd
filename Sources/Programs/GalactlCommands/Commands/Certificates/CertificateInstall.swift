import ArgumentParser
import FoundationEssentials
import GalaCertificates
import GalaText

extension CertificateCommands {
    struct Install: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "install",
            abstract: "Give this machine's node a new certificate or ca.pem, after trying them on its peers.",
            discussion: """
                Replaces the files of node.certificate, node.key and node.authority, and the copy of ca.pem that the \
                set-up's Caddy has. The node needs no restart. Nothing changes if the node would lose a host name or \
                a peer. Each peer logs the test as a refused connection.

                EXAMPLE
                  sudo galactl cert install --from cluster/2
                """
        )

        @Option(help: ArgumentHelp("The folder with ca.pem and the node's certificate and key.", valueName: "folder"))
        var from: String
        @Option(help: ArgumentHelp("The node's settings.", valueName: "file"))
        var config = Installation.settingsFile
        @Option(help: ArgumentHelp("A peer that is not in cluster.peers. May be repeated.", valueName: "host:port"))
        var peer: [String] = []
        @Flag(help: "Install the files even if the node loses a host name or a peer.")
        var force = false

        func validate() throws {
            for address in peer where HostAndPort(address) == nil {
                throw ValidationError("--peer must be HOST:PORT, not \(address)")
            }
        }

        func run() async throws {
            let installation = Installation()
            guard let settings: SettingsFile = try installation.read(config),
                let node = settings["node", "id"]?.argument.flatMap({ UInt64($0) }),
                let certificate = settings["node", "certificate"]?.argument,
                let key = settings["node", "key"]?.argument, let authority = settings["node", "authority"]?.argument
            else { throw Failure.usage("--config must set node.id, node.certificate, node.key and node.authority") }
            let installed = NodeCertificateFiles(certificate: certificate, key: key, authority: authority)
            let new = try newFiles(of: node)
            let probe = try PeerProbe(new)
            var accepted: [Bool] = []
            if !force {
                try requireHosts(of: installed, in: new)
                let listed = (settings["cluster", "peers"]?.members ?? [:]).filter { $0.key != "\(node)" }
                for address in (listed.values.compactMap(\.argument).sorted() + peer).compactMap({ HostAndPort($0) }) {
                    accepted.append(try await requireConnection(to: address, probe, installed))
                }
            }
            let copies = [(new.authority, authority), (new.key, key), (new.certificate, certificate)]
                .filter { (try? PrivateFile.readText($0.0)) != (try? PrivateFile.readText($0.1)) }
            try reportingErrors {
                for (source, target) in copies { try PrivateFile.replace(target, with: PrivateFile.readText(source)) }
            }
            if config == Installation.settingsFile { try Caddy(installation: installation).trust(authority) }
            Console.write(try outcome(node: node, changedFiles: copies.count, accepted: accepted) + "\n")
        }

        /// - Parameter accepted: For each peer that was tried, whether it accepts the files.
        func outcome(node: UInt64, changedFiles: Int, accepted: [Bool]) throws -> String {
            let isCutOff = !accepted.isEmpty && !accepted.contains(true)
            let advice = "If the peers run with newer files, give --from the directory of galactl cert replace-ca."
            guard changedFiles == 0 else {
                return isCutOff
                    ? "!! Node \(node) has the new files, but no peer accepts them yet. \(advice)"
                    : "ok Node \(node) has the new files."
            }
            let unchanged = "Nothing has changed: node \(node) already has the files in \(from)"
            if isCutOff { throw Failure.failed("\(unchanged), and no peer accepts them. \(advice)") }
            return unchanged + "."
        }

        private func newFiles(of node: UInt64) throws -> NodeCertificateFiles {
            guard let newest = IssuedCertificate.all(in: from, of: node).max(by: { $0.issuedAt < $1.issuedAt }) else {
                throw Failure.usage("--from must have node \(node)'s certificate, as node.pem or node-\(node).pem")
            }
            let files = NodeCertificateFiles(certificate: newest.file, key: newest.keyFile, authority: from + "/ca.pem")
            try reportingErrors { try files.verify() }
            return files
        }

        private func requireHosts(of installed: NodeCertificateFiles, in new: NodeCertificateFiles) throws {
            let kept = IssuedCertificate(file: new.certificate)?.hosts ?? []
            let lost = IssuedCertificate(file: installed.certificate)?.hosts.filter { !kept.contains($0) } ?? []
            if lost.isEmpty { return }
            throw Failure.failed(
                "\(new.certificate) lacks \(lost.joined(separator: ", ")), so nothing was installed. Issue it with "
                    + "galactl cert create-node and a --host for each name, or use --force."
            )
        }

        /// Returns whether the peer accepts the new files.
        ///
        /// A peer that also fails with the installed files is no obstacle: it is down, or a certificate has expired.
        private func requireConnection(
            to peer: HostAndPort,
            _ probe: PeerProbe,
            _ installed: NodeCertificateFiles
        ) async throws -> Bool {
            guard let problem = await probe.problem(with: peer) else {
                Console.write("ok \(peer) accepts the new files.\n")
                return true
            }
            guard let current = try? PeerProbe(installed), await current.problem(with: peer) == nil else {
                Console.write("!! \(peer) fails with the old and the new files: \(problem).\n")
                return false
            }
            throw Failure.failed(
                "The new files fail with \(peer): \(problem). Nothing was installed. Finish the previous step of "
                    + "galactl cert replace-ca on every node, or use --force."
            )
        }
    }
}
