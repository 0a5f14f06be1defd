// Counts under a lock, and follows the counter with a watch. Nodes may fail meanwhile.
//
//     GALA_TOKEN=gala_… swift run Example http://127.0.0.1:7001,http://127.0.0.1:7002,http://127.0.0.1:7003 shop 100
import Foundation
import GalaClient

func say(_ text: String) { FileHandle.standardOutput.write(Data((text + "\n").utf8)) }

func count(_ steps: Int, with client: KeyValueClient) async throws {
    try await client.withLock("counting", value: "example") { lock in
        try await client.put("workers/example", "counting", lifetime: .lease(lock.lease))
        for _ in 0..<steps {
            // The addition happens once however often it is sent, and only while this process holds the lock.
            var transaction = Transaction()
            transaction.check(lock: lock.name, token: lock.token)
            transaction.add(1, to: "counter")
            try await client.commit(transaction)
            try await Task.sleep(for: .milliseconds(20))
        }
    }
}

func follow(_ steps: Int, with client: KeyValueClient, after cursor: Watch.Cursor) async throws {
    for try await commit in try await client.watch(.key("counter"), after: cursor).prefix(steps) {
        for change in commit.changes { say("counter \(change.value ?? "deleted")") }
    }
}

let arguments = CommandLine.arguments
guard arguments.count == 4, let steps = Int(arguments[3]), steps > 0,
    let apiKey = ProcessInfo.processInfo.environment["GALA_TOKEN"]
else {
    say("usage: GALA_TOKEN=KEY Example URL,URL,URL NAMESPACE STEPS")
    exit(2)
}

do {
    let endpoints = arguments[1].split(separator: ",").map(String.init)
    let client = try KeyValueClient(endpoints: endpoints, namespace: arguments[2], apiKey: apiKey)
    let cursor = try await client.list(.key("counter")).cursor
    try await withThrowingDiscardingTaskGroup { [steps] group in
        group.addTask { try await count(steps, with: client) }
        group.addTask { try await follow(steps, with: client, after: cursor) }
    }
    let total = try await client.get("counter")
    let workers = try await client.list(.prefix("workers/"))
    say("done: the counter is \(total?.value ?? "0"), and \(workers.entries.count) workers are registered")
} catch {
    say("failed: \(error)")
    exit(1)
}
