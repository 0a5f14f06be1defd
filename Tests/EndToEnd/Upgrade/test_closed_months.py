"""A month that the site's charity has closed keeps its bytes, and the next one gets the gateway's earlier payouts."""

import pytest
from Books.site_charity import NODE_SETTINGS, SiteCharity
from harness import Cluster, Sandbox, check, wait_for
from Upgrade.test_rolling_upgrade import feature_level

CLOSING_LEVEL = 4


def await_backfills(cluster):
    def states():
        return {each["state"] for each in cluster.operator.must("GET", "/v1/cluster/backfills")["items"]}

    wait_for(lambda: states() == {"readable"}, "the backfills")


def test_a_closed_month_keeps_its_bytes_and_the_bank_account_is_corrected(own_host, options):
    old = next((each for each in [options.old, *options.via] if feature_level(own_host, each) == CLOSING_LEVEL), None)
    if not old:
        pytest.skip("these releases close no months, or book the payouts themselves")
    cluster = Cluster(own_host, size=1, programs=old).configure(NODE_SETTINGS, sandbox=Sandbox(own_host)).bootstrap()
    await_backfills(cluster)
    charity = SiteCharity(cluster)
    charity.own_site()
    # That release books these in the ledger, although they are older than its first payment.
    cluster.sandbox.dashboard("top-up", currency="usd", amount=5_000)
    cluster.sandbox.dashboard("payout", currency="usd", amount=5_000)
    charity.take_money(by_hand=60_000)
    closed = charity.close_month()

    cluster[1].restart(options.programs)
    charity.take_money(by_hand=12_345)
    check(charity.closed_files() == closed, "the closed month keeps its bytes before the upgrade is finalized")
    wait_for(lambda: cluster.operator.send("POST", "/v1/cluster/upgrade/finalize").status == 204, "the upgrade")
    await_backfills(cluster)
    charity.expect_bank_to_agree(closed)
    cluster.run("galactl verify")
