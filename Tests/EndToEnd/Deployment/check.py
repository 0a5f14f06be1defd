#!/usr/bin/env python3
"""Checks the deployment files (systemd units, containers, Kubernetes, monitoring, manuals) against the programs.

  - every option and setting that they use exists, and the manual documents every setting;
  - the secret files of docs/operating/setup-by-hand.md reach each Kubernetes pod, and only a pod with data or a
    permission starts its node;
  - Compose and Kubernetes each run a continuous backup with a key, and no file of theirs has --bootstrap;
  - every metric in the rules, dashboard and manuals is exported by a running node, and the reference has all of its metrics;
  - every alert has a row in docs/operating/troubleshooting.md.

Also validates the files with promtool, Docker Compose, Kubernetes, ShellCheck and actionlint if they are installed, and reports
skipped checks.
"""
import argparse
import functools
import json
import os
import pathlib
import re
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[3]
CLUSTER = ROOT / "cluster"
# Variables that are no settings.
VARIABLES = {"GALA_CONFIG", "GALA_TOKEN", "GALA_AUTHORITY", "GALA_ADMIN_PASSWORD"}

faults = []


def expect(condition, text):
    if not condition:
        faults.append(text)


def words(name, separator):
    """`security.tokenKeys` as it stands in options and variables."""
    return re.sub(r"([a-z])([A-Z])", rf"\1{separator}\2", name.replace(".", separator)).lower()


def known_settings():
    text = (ROOT / "Sources/Programs/Server/Configuration/SettingName.swift").read_text()
    names = set(re.findall(r'case \w+ = "([a-zA-Z.]+)"', text))
    names |= set(re.findall(r"^ +case (\w+)$", text, re.MULTILINE))
    for file in (ROOT / "Sources/Domain").rglob("*.swift"):
        names |= set(re.findall(r'\bSetting\(\s*"([a-zA-Z.]+)"', file.read_text()))
    # A node has no option for these: only the cluster, or only the simulation, sets them.
    return names - {"effects", "reports.stepwise"}


class Programs:
    def __init__(self, directory):
        self.directory = directory
        # A node takes each GALA_ variable for a setting, and refuses those of the tests, such as GALA_LONG_TESTS.
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("GALA_")}
        self.environment = {**inherited, "PATH": f"{directory}:{os.environ['PATH']}"}

    def run(self, *command, **options):
        return subprocess.run(command, capture_output=True, text=True, env=self.environment, cwd=ROOT, **options)

    @functools.cache
    def options(self, program, *verbs):
        """The options that a command's help has."""
        help = self.run(program, *(["--help"] if program.endswith("new-cluster") else ["help", *verbs])).stdout
        return set(re.findall(r"--[a-z-]+", help))


def settings_in(members, prefix=""):
    """The names of all settings in a configuration file."""
    for name, value in members.items():
        if isinstance(value, dict) and prefix + name != "cluster.peers":
            yield from settings_in(value, f"{prefix}{name}.")
        else:
            yield prefix + name


def check_settings(programs, settings):
    options = programs.options("gala", "serve")
    manual = (ROOT / "docs/reference/startup-settings.md").read_text()
    manual += (ROOT / "docs/reference/settings.md").read_text()
    for name in settings:
        expect("--" + words(name, "-") in options, f"gala serve has no option for {name}")
        expect(f"`{name}`" in manual, f"the manual does not document {name}")
    with tempfile.TemporaryDirectory() as place:
        made = programs.run(CLUSTER / "package/new-cluster", "--directory", f"{place}/cluster", "a.example.org", "b.example.org")
        expect(made.returncode == 0, f"new-cluster: {made.stderr}")
        files = [*CLUSTER.glob("local/*.json"), CLUSTER / "package/node.json", *pathlib.Path(place).glob("cluster/*/node.json")]
        expect(len(files) == 6, f"configurations: {files}")
        for file in files:
            for name in settings_in(json.loads(file.read_text())):
                expect(name in settings, f"{file}: {name} is not a setting")


def compose_services():
    return yaml.safe_load((CLUSTER / "container/compose.yaml").read_text())["services"]


def pod_of(file):
    return yaml.safe_load((CLUSTER / "kubernetes/gala" / file).read_text())["spec"]["template"]["spec"]


def scripts():
    """Everything in the files that is a command: where it stands, and its words."""
    for line in (CLUSTER / "container/Containerfile").read_text().splitlines():
        if line.startswith("CMD "):
            yield "Containerfile", shlex.join(["gala", *json.loads(line.removeprefix("CMD "))])
    for name, service in compose_services().items():
        for text in [*service.get("entrypoint", []), *service.get("command", [])]:
            yield f"compose.yaml, {name}", text.replace("$$", "$")
    for file in CLUSTER.glob("kubernetes/*/*.yaml"):
        for document in yaml.safe_load_all(file.read_text()):
            pod = document.get("spec", {}).get("template", {}).get("spec", {})
            for container in pod.get("containers", []) + pod.get("initContainers", []):
                yield file.name, "\n".join(container.get("command", []))
    yield "setup.sh", (CLUSTER / "container/setup.sh").read_text().replace("as_backup_user ", "")
    for page in ("containers.md", "logs.md"):
        for block in (ROOT / "docs/operating" / page).read_text().replace("\\\n", " ").split("```")[1::2]:
            yield page, re.sub(r"(?m)^(docker|kubectl) .*? (?=galactl )", "", block)
    for file in CLUSTER.glob("systemd/*.service"):
        for line in file.read_text().splitlines():
            if line.startswith("Exec"):
                yield file.name, line.split("=", 1)[1]
    for name in ("prepare", "new-cluster"):
        yield name, (CLUSTER / "package" / name).read_text().replace("\\\n", " ")


def check_commands(programs):
    count = 0
    for place, text in scripts():
        for command in re.split(r"\n|&&|;|\buntil\b|\bthen\b|\bexec\b", text):
            if command.lstrip().startswith("#"):
                continue
            found = re.match(r"\s*(?:/usr/bin/|/usr/share/gala/)?(gala|galactl|new-cluster)\s(.*)", command)
            if not found:
                continue
            program, rest = found.groups()
            arguments = rest.split()
            if program == "new-cluster":
                program = str(CLUSTER / "package/new-cluster")
            verbs = []
            for word in arguments:
                if not re.fullmatch(r"[a-z-]+", word) or word.startswith("-"):
                    break
                verbs.append(word)
            known = programs.options(program, *(verbs or ["serve"] if program == "gala" else verbs))
            for word in arguments:
                if word.startswith("--"):
                    count += 1
                    expect(word.split("=")[0] in known, f"{place}: {program} {' '.join(verbs)} has no option {word}")
    expect(count > 10, "too few options were checked")


def check_variables(settings):
    known = {"GALA_" + words(name, "_").upper() for name in settings} | VARIABLES
    for file in [*CLUSTER.rglob("*.yaml"), *CLUSTER.glob("systemd/*"), CLUSTER / "container/Containerfile", ROOT / "docs/operating/containers.md"]:
        for line in file.read_text().splitlines():
            if line.lstrip().startswith("#"):
                continue
            for name in re.findall(r"\bGALA_[A-Z_]+", line):
                expect(name in known, f"{file.name}: {name} is not a setting")


def files_in_pod(node, secrets, data="log"):
    """Runs a pod's init container in a directory, and returns the secret and the mode of each file in /etc/gala.

    `data` is the file on its data volume. Returns None if the container waits.
    """
    pod = pod_of("statefulset.yaml")
    volumes = {volume["name"]: volume for volume in pod["volumes"]}
    (container,) = pod["initContainers"]
    with tempfile.TemporaryDirectory() as root:
        for mount in container["volumeMounts"]:
            directory = pathlib.Path(root + mount["mountPath"])
            (directory / "..data").mkdir(parents=True)
            source = volumes.get(mount["name"], {}).get("secret")
            if not source:
                continue
            secret = source["secretName"]
            expect(secret in secrets or source.get("optional"), f"no pod starts without the secret {secret}")
            expect("items" not in source, f"pods get only some files of the secret {secret}")
            # The kubelet links each key to a hidden directory.
            for name in secrets.get(secret, []):
                (directory / "..data" / name).write_text(secret)
                (directory / name).symlink_to(f"..data/{name}")
        pathlib.Path(root, "var/lib/gala", data).touch()
        *shell, script = container["command"]
        script = re.sub(r"(?<=\s)(?=/)", root, script).replace("do sleep 1", "do exit 99").replace("sleep ", ": ")
        result = subprocess.run([*shell, script], env={**os.environ, "NODE": str(node)}, capture_output=True, text=True)
        if result.returncode == 99:
            return None
        expect(result.returncode == 0, f"the init container of gala-{node} fails: {result.stderr}")
        files = pathlib.Path(root, "etc/gala").iterdir()
        return {file.name: (file.read_text(), file.stat().st_mode & 0o777) for file in files if file.is_file()}


def check_secrets_reach_pods():
    shared = set(re.findall(r"/etc/gala/([\w-]+\.json)", (ROOT / "docs/operating/setup-by-hand.md").read_text())) - {"node.json"}
    expect("gateway.json" in shared, f"the secret files of docs/operating/setup-by-hand.md were not found: {shared}")
    for count, more in ((3, {}), (7, {"gala-shared": shared})):
        nodes = range(1, count + 1)
        secrets = {f"gala-{node}": ["node.json", "node.key"] for node in nodes} | more
        for node in nodes:
            expected = {name: (secret, 0o600) for secret in (f"gala-{node}", *more) for name in secrets[secret]}
            found = files_in_pod(node, secrets)
            expect(found == expected, f"the pod gala-{node} has the files {found}, not {expected}")


def check_first_start():
    secrets = {f"gala-{node}": ["node.json", "first-start"] for node in (1, 2, 3)}
    expect(files_in_pod(1, secrets, "lost+found") is None, "a pod with an empty volume starts its node")
    expect(files_in_pod(1, secrets, "first-start"), "a pod ignores the permission to begin")
    in_compose = compose_services()["node1"]["entrypoint"]
    in_pod = pod_of("statefulset.yaml")["containers"][0]["command"]
    expect([word.replace("$$", "$") for word in in_compose] == in_pod, "Compose and Kubernetes start nodes differently")
    for file in [CLUSTER / "container/compose.yaml", *CLUSTER.glob("kubernetes/*/*.yaml")]:
        expect("--bootstrap" not in file.read_text(), f"{file.name}: --bootstrap would count at every start")


def check_continuous_backups():
    service, (container,) = compose_services()["backup"], pod_of("backup.yaml")["containers"]
    backups = {
        "compose.yaml": (service["entrypoint"], service["environment"]),
        "backup.yaml": (container["command"], [variable["name"] for variable in container["env"]]),
    }
    script = (CLUSTER / "package/backup").read_text()
    for file, (command, variables) in backups.items():
        expect("/usr/libexec/gala/backup follow" in " ".join(command), f"{file} runs no continuous backup")
        expect("BACKUP_KEY_FILE" in variables, f"{file}: the backup is not encrypted")
    # Only Compose reads BACKUP_FOLDER.
    for name in set(re.findall(r"\bBACKUP_[A-Z_]+", (ROOT / "docs/operating/containers.md").read_text())):
        expect(name in script or name == "BACKUP_FOLDER", f"containers.md: the continuous backup does not read {name}")
    resources = yaml.safe_load((CLUSTER / "kubernetes/gala/kustomization.yaml").read_text())["resources"]
    for file in CLUSTER.glob("kubernetes/gala/*.yaml"):
        expect(file.name in [*resources, "kustomization.yaml"], f"kustomization.yaml leaves out {file.name}")


def free_port():
    with socket.socket() as place:
        place.bind(("127.0.0.1", 0))
        return place.getsockname()[1]


def measured(programs):
    """What a node measures, as Prometheus gets it."""
    with tempfile.TemporaryDirectory() as place:
        def make(*command):
            result = programs.run(*command)
            if result.returncode != 0:
                sys.exit(f"{' '.join(command)}: {result.stderr}")

        make("galactl", "cert", "create-ca", "--directory", place)
        make("galactl", "cert", "create-node", "1", "--directory", place)
        make("gala", "create-admin", "--directory", place, "--credentials", f"{place}/admin.json", "--cluster-id", "check")
        # Some metrics exist only with a gateway. Nothing is paid, so it need not respond.
        secrets = pathlib.Path(place, "gateway.json")
        secrets.touch(0o600)
        secrets.write_text(json.dumps({"apiKey": "sk_test_check", "callbackSecrets": ["whsec_check"]}))
        http = f"127.0.0.1:{free_port()}"
        command = [
            "gala", "--cluster-id", "check", "--node-id", "1", "--node-listen", f"127.0.0.1:{free_port()}",
            "--node-certificate", f"{place}/node-1.pem", "--node-key", f"{place}/node-1.key", "--node-authority", f"{place}/ca.pem",
            "--http-listen", http, "--data-directory", f"{place}/data", "--security-accounts", f"{place}/accounts.json",
            "--security-token-keys", f"{place}/token-keys.json", "--bootstrap",
            "--gateway-url", f"http://127.0.0.1:{free_port()}", "--gateway-secrets", secrets,
        ]
        with open(f"{place}/log", "w") as log:
            node = subprocess.Popen(command, env=programs.environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            end = time.monotonic() + 60
            while True:
                try:
                    urllib.request.urlopen(f"http://{http}/readyz", timeout=5).read()
                    break
                except OSError as error:
                    if time.monotonic() > end or node.poll() is not None:
                        sys.exit(f"the node did not start: {error}\n{pathlib.Path(place, 'log').read_text()[-2000:]}")
                    time.sleep(0.1)
            token = json.loads(pathlib.Path(place, "admin.json").read_text())["token"]
            request = urllib.request.Request(f"http://{http}/metrics", headers={"Authorization": f"Bearer {token}"})
            # The state of reconciliation is read in the background, which may end after the node is ready.
            end = time.monotonic() + 60
            while True:
                metrics = urllib.request.urlopen(request, timeout=5).read().decode()
                if "gala_reconciliation_differences" in metrics or time.monotonic() > end:
                    return metrics
                time.sleep(0.2)
        finally:
            node.terminate()
            node.wait(60)


def check_metrics(text):
    families = dict(re.findall(r"^# TYPE (\S+) (\S+)$", text, re.MULTILINE))
    names = set(families)
    reference = (ROOT / "docs/reference/metrics.md").read_text()
    for name, kind in families.items():
        expect(f"| `{name}` | {kind} |" in reference, f"docs/reference/metrics.md lacks the {kind} {name}: see Tests/Docs/metrics.py")
        if kind == "histogram":
            names |= {name + suffix for suffix in ("_bucket", "_sum", "_count")}
    rules = yaml.safe_load((CLUSTER / "monitoring/rules.yaml").read_text())["groups"]
    alerts = [rule for group in rules for rule in group["rules"]]
    dashboard = json.loads((CLUSTER / "monitoring/dashboard.json").read_text())
    expressions = {f"alert {rule['alert']}": rule["expr"] for rule in alerts}
    expressions |= {f"panel {panel['title']}": " ".join(target["expr"] for target in panel["targets"]) for panel in dashboard["panels"]}
    for page in (ROOT / f"docs/operating/{name}.md" for name in ("monitoring", "troubleshooting", "install", "upgrade")):
        expressions[str(page.relative_to(ROOT))] = " ".join(re.findall(r"`(gala_[a-z_]+)`", page.read_text()))
    for place, expression in expressions.items():
        for name in re.findall(r"\bgala_[a-z_]+", expression):
            expect(name in names, f"{place}: no node exports {name}")
    manual = (ROOT / "docs/operating/troubleshooting.md").read_text()
    for rule in alerts:
        expect(f"| `{rule['alert']}` |" in manual, f"docs/operating/troubleshooting.md has no row for the alert {rule['alert']}")


def have_tools_say(programs, metrics):
    """What the makers of each format say of the files."""
    monitoring = CLUSTER / "monitoring"
    checks = {
        "promtool": [
            (["promtool", "check", "metrics"], metrics), (["promtool", "check", "rules", monitoring / "rules.yaml"], None),
            (["promtool", "test", "rules", monitoring / "rules-test.yaml"], None),
        ],
        "docker-compose": [(["docker-compose", "--file", CLUSTER / "container/compose.yaml", "config", "--quiet"], None)],
        "shellcheck": [(["shellcheck", CLUSTER / "container/setup.sh", CLUSTER / "kubernetes/first-start.sh"], None)],
        "kubectl": [(["kubectl", "kustomize", CLUSTER / "kubernetes/gala"], None)],
        "actionlint": [(["actionlint"], None)],
        "kube-apiserver": [([ROOT / "Tests/EndToEnd/Deployment/kubernetes.sh"], None)],
    }
    for tool, commands in checks.items():
        if not shutil.which(tool, path=programs.environment["PATH"]):
            print(f"skipped: {tool} is not installed")
            continue
        for command, text in commands:
            result = programs.run(*command, input=text)
            expect(result.returncode == 0, f"{' '.join(map(str, command))}:\n{result.stdout}{result.stderr}")
            if result.returncode == 0:
                print(f"{' '.join(str(word).removeprefix(f'{ROOT}/') for word in command)}: good")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--programs", default=".build/release", help="directory with gala and galactl (default: .build/release)")
    options = parser.parse_args()
    programs = Programs(pathlib.Path(options.programs).resolve())
    settings = known_settings()
    check_settings(programs, settings)
    check_commands(programs)
    check_variables(settings)
    check_secrets_reach_pods()
    check_first_start()
    check_continuous_backups()
    metrics = measured(programs)
    check_metrics(metrics)
    have_tools_say(programs, metrics)
    if faults:
        sys.exit("\n".join(["Mismatches:", *faults]))
    print(f"{len(settings)} settings, all options and all metrics match")


if __name__ == "__main__":
    main()
