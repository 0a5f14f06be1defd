import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The platform's own accounts, such as fees and commission: their balances and their transfers.
struct LedgerPages: SimplePageGroup {
    private static let path = "/console/ledger"

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, for: .admins, show: showBalances),
            PageRoute(Self.path + "/{account}", for: .admins, show: showTransfers),
        ]
    }

    private struct Balances: Sendable {
        struct Row: Sendable {
            let link: String
            let name: String
            let meaning: String
            let amounts: [String]
        }

        let accounts: [Row]
    }

    @Sendable private func showBalances(_ call: PageCall) async throws -> PageReply {
        let balances = try await LedgerBooks(platform.services).balances().balances
        let rows = LedgerAccount.Platform.allCases.sorted { $0.texts.name < $1.texts.name }.map { account in
            Balances.Row(
                link: "\(Self.path)/\(account.name)",
                name: account.texts.name,
                meaning: account.texts.meaning,
                amounts: balances.filter { $0.account == account }.map {
                    // A hold lowers the available balance before its transfer is listed.
                    account.text(of: Money($0.money.amount + $0.held, $0.money.currency))
                }
            )
        }
        return .page("console-ledger", Balances(accounts: rows), title: "Fees and balances")
    }

    private struct Transfers: Sendable {
        struct Row: Sendable {
            let kind: String
            let counterpart: String
            let when: String
            let amount: String
        }

        let name: String
        let meaning: String
        let transfers: [Row]
        let more: String?
    }

    @Sendable private func showTransfers(_ call: PageCall) async throws -> PageReply {
        guard let account = LedgerAccount.Platform.allCases.first(where: { $0.name == call.part("account") }) else {
            throw Problem.notFound()
        }
        let snapshot = try await platform.services.database.snapshot()
        let lists = try await snapshot.homesInUse().map { LedgerKeys.entries(of: .platform(account, $0)) }
        let page = try await snapshot.entries(under: lists, call.page(limit: 50))
        let postings = try page.items.map { try Posting($0) }
        let events = try await platform.events.events(postings.compactMap(\.entry.counterpart.event))
        let rows = postings.map { posting in
            // A wallet's owner is not named: that could identify an anonymous donor.
            let counterpart =
                switch posting.entry.counterpart {
                case .wallet: "A wallet"
                case .associate: "A helper"
                case .cause(let id), .eventSales(let id): events[id]?.record.details.name ?? "An event"
                case .platform(let other, _): other.texts.name
                }
            return Transfers.Row(
                kind: (posting.entry.labelName ?? posting.entry.namedKind.name).replacing("donation", with: "gift")
                    .consoleLabel,
                counterpart: counterpart,
                when: posting.at.instant.consoleText,
                amount: account.text(of: posting.entry.money)
            )
        }
        let (name, meaning) = account.texts
        let view = Transfers(name: name, meaning: meaning, transfers: rows, more: call.next(page))
        return .page("console-ledger-account", view, title: name)
    }
}

extension LedgerAccount.Platform {
    fileprivate var texts: (name: String, meaning: String) {
        switch self {
        case .tax: ("Tax", "Collected, and owed to the tax office.")
        case .suspense: ("Unassigned money", "Its owner is not yet known.")
        case .gatewayClearing: ("Payment provider", "Collected, and not yet paid into the bank.")
        case .bank: ("Bank", "Money received at the bank, less payouts.")
        case .commission: ("Commission", "What the site has earned.")
        case .gatewayFees: ("Payment fees", "The provider's fees, less those passed on to causes and events.")
        case .promo: ("Discounts", "What the site's own promo codes have cost.")
        case .disputeLoss: ("Losses", "Lost disputes and write-offs.")
        }
    }

    /// The ledger stores assets and expenses as negative amounts. People expect them to be positive.
    fileprivate func text(of money: Money) -> String {
        switch self {
        case .tax, .suspense, .commission: MoneyText.exact(money)
        case .gatewayClearing, .bank, .gatewayFees, .promo, .disputeLoss:
            MoneyText.exact(Money(-money.amount, money.currency))
        }
    }
}
