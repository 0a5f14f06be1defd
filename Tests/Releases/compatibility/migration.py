"""Takes nodes with data from below level 8 through their migration, as an operator does, or with kills on the way."""
import concurrent.futures
import contextlib
import pathlib
import random
import time

from harness import Failed, wait_for

# The records whose data waits for a confirmation.
RELEASES = ("364f874", "f683285", "a32339c", "f016da67", "a25f5083", "acea2bb1", "22e23611")
# Those with a backup whose restore has backfills to run.
RESTORED_RELEASES = RELEASES[1:-1]
COMMAND = "galactl upgrade finalize"
# One request for each way into a node: the router, the pages, the fast path, and verification.
REFUSED = (("GET", "/v1/events"), ("GET", "/"), ("GET", "/v1/kv/key"), ("POST", "/v1/verify"))
# A node logs this only if it has found the migration incomplete.
COMPLETION = "All migrations are complete."
# The migration consists of the backfills up to this level. Later ones run while the nodes serve.
MIGRATED_LEVEL = 8
KILLS = 3
# The share of the work before which they fall. The rest leaves time to send the last one.
LAST_KILL = 0.6
TIMEOUT_SECONDS = 600


def require(holds, what, seen):
    if not holds:
        raise Failed(f"{what}:\n{seen}")


def readiness(node):
    """Returns the response of /readyz, or None."""
    with contextlib.suppress(OSError):
        return node.send("GET", "/readyz", timeout=5)


def slow_sync(deployment):
    """Returns a library that makes a small migration last long enough for kills."""
    source, library = pathlib.Path(__file__).with_name("slow_sync.c"), deployment.directory / "slow_sync.so"
    deployment.host.run(["clang", "-shared", "-fPIC", source, "-o", library])
    return library


class Operator:
    def __init__(self, deployment, variables):
        self.deployment, self.cluster = deployment, deployment.cluster
        self.login = {name: variables["admin." + name] for name in ("username", "password")}
        self.token = None

    def log_in(self):
        self.token = self.cluster[1].send("POST", "/v1/sessions", self.login).expect().json["accessToken"]

    def find_nodes_waiting(self):
        """Checks that each node says what it waits for, and serves only the operator."""
        for node in self.cluster:
            wait_for(lambda node=node: COMMAND in getattr(readiness(node), "text", ""), f"node {node.id} waits")
            readiness(node).expect(503)
        self.log_in()
        for node in self.cluster:
            for method, path in REFUSED:
                response = self.send(node, method, path).expect(503)
                require(path == "/" or response.json["code"] == "migrating", "the refusal has another code", response)
        self.await_peers()
        # Nobody can answer the question, so nothing may change.
        self.galactl("upgrade", "finalize", code=2, words="--yes")
        self.galactl("upgrade", "status", words=COMMAND)

    def await_peers(self):
        def have_met():
            upgrades = [self.send(node, "GET", "/v1/cluster").expect().json.get("upgrade") for node in self.cluster]
            return not any(upgrade["obstacles"] for upgrade in upgrades if upgrade)

        wait_for(have_met, "the nodes have heard of each other")

    def send(self, node, method, path, **options):
        return node.send(method, path, None, {"Authorization": "Bearer " + self.token}, **options)

    def galactl(self, *arguments, **options):
        connection = ["--endpoint", self.cluster.endpoints(), "--token", self.token, "--authority", "security/ca.pem"]
        return self.cluster.run_program("galactl", *arguments, *connection, timeout=TIMEOUT_SECONDS, **options)

    def finalize(self):
        self.galactl("upgrade", "finalize", "--yes")
        for node in self.cluster:
            response = node.send("GET", "/readyz")
            require("migrating" not in response.text, f"{COMMAND} has returned too early", response)
        for node in self.cluster:
            node.wait_until_ready()


def confirm(deployment, variables):
    """Starts the nodes, and returns once they serve."""
    deployment.start(probe="/livez")
    operator = Operator(deployment, variables)
    operator.find_nodes_waiting()
    operator.finalize()


class Kills:
    """Like `confirm`, but kills nodes while they raise their level, and three times during the backfills."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        # When each kill fell.
        self.moments = []
        self.operator = self.cluster = None

    def __call__(self, deployment, variables):
        deployment.start(preload=[slow_sync(deployment)], probe="/livez")
        self.operator, self.cluster = Operator(deployment, variables), deployment.cluster
        self.operator.find_nodes_waiting()
        self.kill_while_confirming()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            pool.submit(self.request_until_confirmed)
            pending = self.pending_backfills()
            if pending:
                self.kill_during_backfills(pending)
        # The rest needs no slow disk.
        logged = self.log_sizes()
        self.cluster.kill()
        deployment.start(probe="/livez")
        self.operator.await_peers()
        self.operator.finalize()
        if pending:
            self.require_work_since(logged)

    def log_sizes(self):
        return {node: node.log.stat().st_size for node in self.cluster}

    def require_work_since(self, logged):
        """What is complete stays so. So if the last start had work left, every kill came before the end."""
        logs = b"".join(node.log.read_bytes()[size:] for node, size in logged.items()).decode()
        require(COMPLETION in logs, f"the last of the kills came too late: {self.moments}", logs)

    def request(self):
        """Returns whether node 1 has confirmed the new level."""
        with contextlib.suppress(OSError):
            return self.operator.send(self.cluster[1], "POST", "/v1/cluster/upgrade/finalize").status == 204

    def request_until_confirmed(self):
        wait_for(lambda: self.request() or not self.cluster[1].should_run, "the confirmation")

    def kill_while_confirming(self):
        delay = self.random.uniform(0, 0.1)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            is_confirmed = pool.submit(self.request)
            time.sleep(delay)
            self.cluster.kill()
        self.moments.append(f"{'after' if is_confirmed.result() else 'during'} the confirmation")
        self.cluster.start(probe="/livez")

    def backfills(self):
        """Returns the percentage of each that the migration runs, or None if no node knows them now."""
        for node in self.cluster:
            with contextlib.suppress(OSError):
                response = self.operator.send(node, "GET", "/v1/cluster/backfills", timeout=2)
                if response.status == 200:
                    items = response.json["items"]
                    return {each["name"]: each["percent"] for each in items if each["level"] <= MIGRATED_LEVEL}
        return None

    def pending_backfills(self):
        found = wait_for(self.backfills, "the states of the backfills", TIMEOUT_SECONDS, interval=0.01)
        return [name for name, percent in found.items() if percent < 100]

    def await_share(self, pending, wanted):
        """Returns the percentage of the work that is done."""
        def reached():
            found = self.backfills()
            done = found and sum(found[name] for name in pending) / len(pending)
            return done and done >= 100 * wanted and done

        return wait_for(reached, "the migration advances", TIMEOUT_SECONDS, interval=0.01)

    def kill_during_backfills(self, pending):
        """Leaves all nodes killed."""
        shares = sorted(self.random.uniform(0, LAST_KILL) for _ in range(KILLS))
        nodes = list(self.cluster)
        for share in shares:
            is_last = share == shares[-1]
            victims = nodes if is_last else self.random.sample(nodes, self.random.randint(1, len(nodes)))
            done = self.await_share(pending, share)
            for node in victims:
                node.kill()
            self.moments.append(f"{len(victims)} of {len(nodes)} at {done:.0f} %")
            for node in [] if is_last else victims:
                node.launch()


class RestoreKills(Kills):
    """Kills the node three times while it migrates a restored backup. `galactl backup restore` keeps waiting."""

    @contextlib.contextmanager
    def beside_restore(self, deployment, variables):
        self.operator, self.cluster = Operator(deployment, variables), deployment.cluster
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            kills = pool.submit(self.kill_and_restart)
            yield
            self.require_work_since(kills.result())

    def kill_and_restart(self):
        """Returns the sizes of the logs before the last start."""
        def is_migrating():
            return "migrating" in getattr(readiness(self.cluster[1]), "text", "")

        wait_for(is_migrating, "the migration begins", TIMEOUT_SECONDS, interval=0.05)
        self.operator.log_in()
        self.kill_during_backfills(self.pending_backfills())
        logged = self.log_sizes()
        # The earlier starts were without these flags. An operator may use either form.
        self.cluster.start("--bootstrap", "--restore", probe="/livez")
        return logged
