import DomainCore
import DomainNotifications

/// Sends one mail over an established connection.
///
///     MAIL FROM ─▶ RCPT TO ─▶ DATA ─▶ message, terminator ─▶ reply
///     └─────────── rejected, or safe to retry ──────────┘    └ if lost, the outcome is unknown ┘
///
/// A server accepts a mail only after the terminator. Until its last byte is handed to the kernel, a lost connection
/// means that the mail was not accepted.
struct MailTransaction {
    struct Outcome {
        let result: CallResult
        /// Whether the connection can be reused.
        let isConnectionUsable: Bool
    }

    let sender: String
    let recipient: String
    let message: [UInt8]

    func run(over connection: MailConnection, _ time: CallDeadline) -> Outcome {
        let data = MailData.encode(message)
        var isAllSent = false
        do throws(MailConnection.Lost) {
            let opening = "MAIL FROM:<\(sender)>" + parameters(connection.extensions)
            let steps: [(String, Stage)] = [
                (opening, .sender), ("RCPT TO:<\(recipient)>", .recipient), ("DATA", .delivery),
            ]
            for (command, stage) in steps {
                let reply = try connection.sendCommand(command, time)
                if reply.code >= 400 { return refused(reply, at: stage) }
                guard (reply.code < 300) == (command != "DATA") else { throw .init(reason: reply.description) }
            }
            connection.transcript?.sent("[message, \(message.count) bytes]")
            do throws(MailConnection.Lost) { try connection.send(data, time) } catch {
                guard let reply = connection.earlyReply(), reply.code >= 400 else { throw error }
                return Outcome(result: refused(reply, at: .delivery).result, isConnectionUsable: false)
            }
            isAllSent = true
            let reply = try connection.reply(time, isAllSent: true)
            switch reply.code {
            case 200..<300: return Outcome(result: .done, isConnectionUsable: true)
            case 400...: return refused(reply, at: .delivery)
            default: return Outcome(result: .unanswered(reason: reply.description), isConnectionUsable: false)
            }
        } catch {
            let result: CallResult =
                isAllSent ? .unanswered(reason: error.reason) : .refusedForNow(reason: error.reason)
            return Outcome(result: result, isConnectionUsable: false)
        }
    }

    /// The part of the transaction that a reply rejects.
    private enum Stage {
        /// `MAIL FROM`: the server does not know the recipient yet.
        case sender
        /// `RCPT TO`.
        case recipient
        /// `DATA` and the message.
        case delivery
    }

    private func refused(_ reply: MailReply, at stage: Stage) -> Outcome {
        let reason = reply.description
        guard reply.code >= 500 else {
            let reason = stage == .recipient ? MailDeferral.recipientPrefix + reason : reason
            // 421: the server is about to close the connection. 432: Microsoft 365 has too many of them.
            return Outcome(
                result: .refusedForNow(reason: reason),
                isConnectionUsable: ![421, 432].contains(reply.code)
            )
        }
        let rejection: MailRejection = reply.isAboutLogin ? .refused : MailRejection(reply.fullText)
        switch (rejection, stage) {
        case (.unknownMailbox, .recipient), (.unknownMailbox, .delivery):
            return Outcome(result: .refusedForGood(reason: reason, isRecipient: true), isConnectionUsable: true)
        case (.undeliverable, .recipient), (.undeliverable, .delivery), (.tooLarge, _):
            return Outcome(result: .refusedForGood(reason: reason), isConnectionUsable: true)
        case (.refused, _), (_, .sender):
            // A repaired server may apply its new configuration only to new connections.
            return Outcome(result: .refusedForNow(reason: reason), isConnectionUsable: false)
        }
    }

    /// Returns the `MAIL FROM` parameters for the extensions that the server supports.
    private func parameters(_ extensions: [String]) -> String {
        var text = ""
        if extensions.contains(where: { $0 == "SIZE" || $0.hasPrefix("SIZE ") }) { text += " SIZE=\(message.count)" }
        if extensions.contains("8BITMIME"), message.contains(where: { $0 > 127 }) { text += " BODY=8BITMIME" }
        if extensions.contains("SMTPUTF8"), needsUTF8 { text += " SMTPUTF8" }
        return text
    }

    /// Whether an address or a header field contains non-ASCII characters (RFC 6531).
    private var needsUTF8: Bool {
        if (sender + recipient).utf8.contains(where: { $0 > 127 }) { return true }
        var last: UInt8 = 0
        for byte in message where byte != 13 {
            if byte > 127 { return true }
            if byte == 10, last == 10 { return false }
            last = byte
        }
        return false
    }
}
