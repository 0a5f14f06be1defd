"""On one charity's site, the `bank` balance that hledger finds is what the bank statement has."""

from Books.site_charity import NODE_SETTINGS, SiteCharity
from harness import Cluster, Sandbox


def test_the_bank_account_has_the_gateways_payouts_and_the_deposits_and_transfers(own_host):
    cluster = Cluster(own_host, size=1).configure(NODE_SETTINGS, sandbox=Sandbox(own_host)).bootstrap()
    charity = SiteCharity(cluster)
    # The account was in use before the site.
    cluster.sandbox.dashboard("top-up", currency="usd", amount=5_000)
    cluster.sandbox.dashboard("payout", currency="usd", amount=5_000)
    # While the site is a platform, only the payout that is recorded by hand is in the books.
    charity.take_money(by_hand=60_000)
    closed = charity.close_month()
    charity.own_site()
    charity.take_money(by_hand=12_345)
    transfer = charity.record(9_000, "transfer")
    charity.post(f"{charity.api}/offline-gifts/{transfer}/refunds", {"amount": 1_500, "date": str(charity.today)})
    charity.paid_in += 7_500
    charity.expect_bank_to_agree(closed)
    cluster.run("galactl verify")
