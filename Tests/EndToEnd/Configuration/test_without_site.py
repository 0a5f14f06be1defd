"""A node without the site: what an operator can do there, and that a payment rules it out."""

import json

from harness import PASSWORD, Client, Cluster, profile


def test_a_cluster_runs_without_the_site_until_it_has_a_payment(own_host):
    cluster = Cluster(own_host, size=1).configure({"site": {"enabled": False}}).bootstrap()
    node, visitor = cluster[1], Client(cluster)
    visitor.send("POST", "/v1/users", profile("ada")).expect(401)
    visitor.send("GET", "/v1/events").expect(404)
    cluster.run("galactl user create-admin amelie --name Amelie --email amelie@example.org", input=PASSWORD)
    visitor.sign_in("amelie").must("POST", "/v1/namespaces", {"name": "shop"})
    cluster.run("galactl backup create backups")
    cluster.run("galactl verify")
    findings = json.loads(cluster.run("galactl doctor --output json").stdout)
    warnings = {finding["text"].partition(":")[0] for finding in findings if finding["isWarning"]}
    assert "incidents" in warnings, "without the site or a webhook, nobody is told of incidents"
    warnings.remove("incidents")
    assert warnings <= {"backup"}

    node.stop()
    node.start("--site-enabled", "true")
    cluster.operator.must("GET", "/v1/namespaces/shop")
    money = {"amount": 100, "currency": "USD", "source": "tok_ok"}
    visitor.sign_up("ada").must("POST", "/v1/wallet/top-ups", money, key="top-up")
    node.stop()
    node.expect_refusal("this cluster has payments")
