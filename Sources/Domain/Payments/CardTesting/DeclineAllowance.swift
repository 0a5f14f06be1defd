import DomainCore

/// Distinguishes a crowd behind one network address from a card tester: most of a crowd's payments succeed.
///
/// Every four successful checkouts that this node settles for a client address excuse one decline on the gateway's page
/// from that address. An excused decline still counts against its payer. The decline's row records the result, so all
/// nodes agree on the limit, and a successful payment needs no write under the address.
actor DeclineAllowance {
    private static let paymentsPerDecline = 4
    /// The maximum number of payments remembered for an address. It bounds the declines that can be excused in a row.
    private static let maxPayments = 200
    private static let maxClients = 1_000

    private var clients: [UInt64: (payments: Int, last: Instant)] = [:]

    func recordPayment(from client: UInt64, at now: Instant) {
        if clients[client] == nil, clients.count >= Self.maxClients,
            let oldest = clients.min(by: { ($0.value.last, $0.key) < ($1.value.last, $1.key) })
        {
            clients[oldest.key] = nil
        }
        clients[client] = (min(payments(from: client, at: now) + 1, Self.maxPayments), now)
    }

    /// Uses up the allowance for one decline. Returns false if the address does not have enough allowance.
    func excuseDecline(from client: UInt64, at now: Instant) -> Bool {
        guard payments(from: client, at: now) >= Self.paymentsPerDecline else { return false }
        clients[client]?.payments -= Self.paymentsPerDecline
        return true
    }

    private func payments(from client: UInt64, at now: Instant) -> Int {
        guard let known = clients[client], now < known.last.advanced(by: CardTesting.window) else { return 0 }
        return known.payments
    }
}
