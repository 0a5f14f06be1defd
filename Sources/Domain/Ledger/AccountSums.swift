import DomainCore
import KVStore

/// Checks each account's entries against its counter (the stored balance) at the end of each bucket, and the totals of
/// each currency at the end of the scan.
struct AccountSums: GlobalVerificationRule {
    private struct Balance: Hashable {
        let account: LedgerAccount
        let currency: Currency
    }

    private var bucket: Bucket?
    private var counters: [Balance: Int64] = [:]
    private var sums: [Balance: Int128] = [:]
    /// The sum of the debits that were allowed to overdraw. Nothing else explains a balance below the floor,
    /// which is the least that an account may have.
    private var overdrafts: [Balance: Int128] = [:]
    private var currencies: [Currency: VerificationReport.CurrencySums] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard let record = try LedgerRecord(item) else { return nil }
        if item.bucket != bucket {
            compare(&report)
            bucket = item.bucket
        }
        switch record {
        case .balance(let account, let currency, let value):
            report.counts.accounts += 1
            counters[Balance(account: account, currency: currency)] = value
            change(currency) { $0.balances += Int128(value) }
        case .entry(let account, _, let entry):
            report.counts.entries += 1
            countOverdraft(entry, of: account)
            let amount = Int128(entry.money.amount)
            sums[Balance(account: account, currency: entry.money.currency), default: 0] += amount
            change(entry.money.currency) {
                if amount < 0 { $0.debits -= amount } else { $0.credits += amount }
            }
        case .hold(let account, _, let entry):
            report.counts.holds += 1
            countOverdraft(entry, of: account)
            let amount = Int128(entry.money.amount)
            if amount < 0 { sums[Balance(account: account, currency: entry.money.currency), default: 0] += amount }
            change(entry.money.currency) {
                if amount < 0 {
                    $0.pendingDebits -= amount
                    // Add the held amount back: it has left this balance and not reached another yet.
                    $0.balances -= amount
                } else {
                    $0.pendingCredits += amount
                }
            }
        case .transfer: break
        }
        return []
    }

    mutating func finish(_ report: inout VerificationReport) { compare(&report) }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        currencies.merge(later.currencies) { first, second in
            var sum = first
            sum.debits += second.debits
            sum.credits += second.credits
            sum.pendingDebits += second.pendingDebits
            sum.pendingCredits += second.pendingCredits
            sum.balances += second.balances
            return sum
        }
    }

    func conclude(_ report: inout VerificationReport) {
        report.sums = currencies.sorted { $0.key < $1.key }.map(\.value)
        for sum in report.sums {
            if sum.debits != sum.credits {
                report.breach("double-entry", "\(sum.currency): debits \(sum.debits), credits \(sum.credits)")
            }
            if sum.pendingDebits != sum.pendingCredits {
                let detail = "\(sum.currency): pending debits \(sum.pendingDebits), credits \(sum.pendingCredits)"
                report.breach("double-entry", detail)
            }
            if sum.balances != 0 {
                report.breach("double-entry", "\(sum.currency): the balances add up to \(sum.balances)")
            }
        }
    }

    private mutating func countOverdraft(_ entry: LedgerEntry, of account: LedgerAccount) {
        guard entry.mayOverdraw else { return }
        overdrafts[Balance(account: account, currency: entry.money.currency), default: 0] -= Int128(entry.money.amount)
    }

    private mutating func change(_ currency: Currency, _ body: (inout VerificationReport.CurrencySums) -> Void) {
        body(&currencies[currency, default: .init(currency: currency)])
    }

    private mutating func compare(_ report: inout VerificationReport) {
        let balances = Set(counters.keys).union(sums.keys).sorted {
            ("\($0.account)", $0.currency) < ("\($1.account)", $1.currency)
        }
        for balance in balances {
            let counter = Int128(counters[balance] ?? 0)
            let sum = sums[balance] ?? 0
            if counter + (overdrafts[balance] ?? 0) < Int128(balance.account.floor) {
                report.breach("floor", "\(balance.account) has \(counter) \(balance.currency)")
            }
            guard counter != sum else { continue }
            report.breach(
                "balance-is-history",
                "\(balance.account) has \(counter) \(balance.currency), its history and holds add up to \(sum)"
            )
        }
        counters = [:]
        sums = [:]
        overdrafts = [:]
    }
}
