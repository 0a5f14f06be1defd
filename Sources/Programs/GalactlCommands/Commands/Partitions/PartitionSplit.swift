import ArgumentParser
import GalaText

extension PartitionCommands {
    struct Split: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "split",
            abstract: "Split a partition in two.",
            discussion: """
                The partition keeps the keys below the cut, and a new one on the same nodes gets the others. Without \
                --at, the cut divides the data evenly. Requests for the new partition's keys wait for about an \
                election.

                Waits until the split is done. The cluster continues if the command is interrupted, and repeating it \
                while the split is under way waits again.

                EXAMPLES
                  galactl partition split 4
                  galactl partition split 4 --at 1070
                  galactl partition split 2 --at '01"m"'
                """
        )

        @Argument(help: "The partition ID.")
        var partition: UInt64
        @Option(
            help: ArgumentHelp("The first key of the new partition, as partition list shows keys.", valueName: "key")
        )
        var at: String?
        @OptionGroup var connection: ConnectionOptions

        func validate() throws {
            guard let at, KeyText.hexadecimal(of: at) == nil else { return }
            throw ValidationError(#"--at must be a key in hexadecimal, such as 1070, or 01"text" for an operator key."#)
        }

        func run() async throws {
            let cut = at.flatMap(KeyText.hexadecimal(of:))
            let change = try await connection.withCluster { cluster in
                // Without a key, a repetition after the split has ended would split the partition again.
                let change = try await PartitionChange.ordering(
                    "/v1/cluster/partitions/\(partition)/split",
                    body: Array((cut.map { #"{"at": "\#($0)"}"# } ?? "{}").utf8),
                    isSafeToRetry: cut != nil,
                    cluster
                )
                try await change.wait(cluster, showsProgress: connection.output == .table) { view in
                    view.partitions.contains { $0.id == change.right }
                }
                return change
            }
            guard connection.output == .table else { return try JSONOutput.write(change) }
            let key = KeyText.of(hexadecimal: change.at)
            Console.write("partition \(change.left) is split: partition \(change.right) has its keys from \(key) on\n")
        }
    }
}

extension KeyText {
    /// The inverse of ``of(hexadecimal:)``. Returns nil if the text is no key.
    static func hexadecimal(of text: String) -> String? {
        if text.hasPrefix("01\""), text.hasSuffix("\""), text.count > 4 {
            return "01" + text.dropFirst(3).dropLast().utf8.hexadecimal
        }
        return text.isEmpty ? nil : [UInt8](hexadecimal: text)?.hexadecimal
    }
}
