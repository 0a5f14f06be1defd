"""A month that the site's charity has closed keeps its bytes, and the next one gets the gateway's earlier payouts."""

from Books.site_charity import NODE_SETTINGS, SiteCharity
from harness import Cluster, Sandbox
from Upgrade.steps import await_backfills, migrate, programs_of

# Earlier releases close no months, and later ones book the payouts themselves.
CLOSING_LEVEL = 4


def test_a_closed_month_keeps_its_bytes_and_the_bank_account_is_corrected(own_host, options):
    old = programs_of(CLOSING_LEVEL, own_host, options)
    cluster = Cluster(own_host, size=1, programs=old).configure(NODE_SETTINGS, sandbox=Sandbox(own_host)).bootstrap()
    await_backfills(cluster)
    charity = SiteCharity(cluster)
    charity.own_site()
    # That release books these in the ledger, although they are older than its first payment.
    cluster.sandbox.dashboard("top-up", currency="usd", amount=5_000)
    cluster.sandbox.dashboard("payout", currency="usd", amount=5_000)
    charity.take_money(by_hand=60_000)
    closed = charity.close_month()
    charity.take_money(by_hand=12_345)

    migrate(cluster)
    # That release stores no time of a login, and an export needs a recent one.
    charity.owner.sign_in_again()
    charity.expect_bank_to_agree(closed)
    cluster.run("galactl verify")
