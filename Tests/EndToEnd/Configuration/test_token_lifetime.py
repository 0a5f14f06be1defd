"""An access token ends after `security.tokenSeconds`, and the harness's client outlasts it."""

from harness import Client, Cluster, wait_for


def test_a_client_outlasts_its_first_token(own_host):
    cluster = Cluster(own_host, size=1).configure({"security": {"tokenSeconds": 60}}).bootstrap()
    ada = Client(cluster).sign_up("ada")
    first = Client(cluster, ada.token)
    wait_for(lambda: first.send("GET", "/v1/users/me").status == 401, "the first token expires", 180)
    assert ada.must("GET", "/v1/users/me")["username"] == "ada"
