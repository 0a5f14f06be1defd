import NIOHTTP1

/// Prompts for the users who were erased after a backup, and erases them in the restored cluster.
struct RepeatedErasures {
    let dialogue: Dialogue
    /// Each request connects anew, because the operator's token can expire while they search.
    let connection: ConnectionOptions

    /// The restore has succeeded, so a failure is only reported.
    func run() async {
        let prompt = "The ID of a user to erase again, or Enter if none is left: "
        while let id = (try? dialogue.read(prompt))?.trimmed, !id.isEmpty {
            guard UInt64(id) != nil else {
                dialogue.say("Enter one number, from the mail's subject.")
                continue
            }
            do {
                try await erase(id)
            } catch {
                // Reconciliation rebuilds accounts that are newer than the backup, and settles open payments.
                dialogue.say("\(error)\nAfter galactl ledger reconcile, run: galactl user erase \(id)")
            }
        }
    }

    private func erase(_ id: String) async throws {
        let user = try await connection.withCluster { try await $0.user(.id(id)) }
        guard try dialogue.confirm("Erase \(user.username.onOneLine)?") else { return }
        _ = try await connection.withCluster { try await $0.request(.DELETE, "/v1/users/\(id)", isSafeToRetry: true) }
        dialogue.say("The account is deleted, and a job erases its data.")
    }
}
