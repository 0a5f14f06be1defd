"""Kubernetes without nodes: two API servers and a controller manager, on the loopback interface."""

import contextlib
import http.client
import json
import random
import secrets
import ssl
import threading
import time

from harness import Failed, request, reserve_port, tools, wait_for, write_json
from harness.transport import connect


class APIServer:
    def __init__(self, plane, number):
        self.plane, self.name, self.port = plane, f"kube-apiserver-{number}", reserve_port()
        self.url = f"https://127.0.0.1:{self.port}"
        self.process, self.is_serving = None, False

    def start(self):
        command = [tools.kubernetes() / "kube-apiserver", f"--secure-port={self.port}", *self.plane.flags]
        self.process = self.plane.host.serve(self.name, command, self.port)
        self.wait_until_ready()

    def wait_until_ready(self):
        def is_ready():
            assert self.process.poll() is None, f"{self.name} has exited"
            with contextlib.suppress(OSError):
                return self.send("GET", "/readyz").status == 200

        wait_for(is_ready, f"{self.name} is ready", 180, interval=1)
        self.is_serving = True

    def kill(self):
        self.is_serving = False
        self.process.kill()

    def send(self, method, path, body=None, headers=None):
        kind = {"Content-Type": "application/merge-patch+json"} if method == "PATCH" else {}
        return request(method, self.url + path, body, self.plane.headers | kind | (headers or {}), tls=self.plane.tls)

    def cached_names(self, path):
        """Returns the names in this server's watch cache, or None while it fills that."""
        accept = {"Accept": "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"}
        response = self.send("GET", f"{path}?resourceVersion=0", headers=accept)
        return names(response.json["items"] or []) if response.status == 200 else None


def names(objects):
    return sorted(each["metadata"]["name"] for each in objects)


class ControlPlane:
    def __init__(self, host, storage_flags):
        self.host, self.token, self.controllers = host, secrets.token_hex(), None
        self.headers = {"Authorization": f"Bearer {self.token}"}
        host.run(
            "openssl req -x509 -newkey rsa:2048 -nodes -keyout kube.key -out kube.pem -subj /CN=kubernetes"
            " -addext subjectAltName=IP:127.0.0.1"
        )
        self.tls = ssl.create_default_context(cafile=host.directory / "kube.pem")
        (host.directory / "tokens.csv").write_text(f"{self.token},admin,1,system:masters\n")
        self.flags = [
            *storage_flags,
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--tls-cert-file=kube.pem",
            "--tls-private-key-file=kube.key",
            "--token-auth-file=tokens.csv",
            "--authorization-mode=RBAC",
            "--service-cluster-ip-range=10.0.0.0/24",
            "--service-account-issuer=https://localhost",
            "--service-account-key-file=kube.key",
            "--service-account-signing-key-file=kube.key",
        ]
        self.servers = [APIServer(self, number) for number in (1, 2)]
        for server in self.servers:
            server.start()
        self.write_configuration()
        self.start_controllers()

    def write_configuration(self):
        cluster = {"server": self.servers[0].url, "certificate-authority": "kube.pem"}
        configuration = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "trial", "cluster": cluster}],
            "users": [{"name": "trial", "user": {"token": self.token}}],
            "contexts": [{"name": "trial", "context": {"cluster": "trial", "user": "trial"}}],
            "current-context": "trial",
        }
        write_json(self.host.directory / "kubeconfig", configuration)

    def start_controllers(self):
        """The process exits if it cannot renew its leadership for 10 seconds."""
        command = [tools.kubernetes() / "kube-controller-manager", "--kubeconfig=kubeconfig", "--secure-port=0"]
        command += [f"--flex-volume-plugin-dir={self.host.directory}/volumes"]
        self.controllers = self.host.spawn(command, log=self.host.directory / "kube-controller-manager.log")

    def kubectl(self, *arguments):
        return self.host.run([tools.kubernetes() / "kubectl", "--kubeconfig=kubeconfig", *arguments]).stdout

    def send(self, method, path, body=None):
        return random.choice([server for server in self.servers if server.is_serving]).send(method, path, body)

    def must(self, method, path, body=None):
        """Repeats a request that was cut off by a node's death. Returns None if the first attempt had succeeded."""
        for attempt in range(10):
            response = self.send(method, path, body)
            if attempt and (method, response.status) in (("POST", 409), ("DELETE", 404)):
                return None
            if response.status not in (429, 500, 503, 504):
                return response.expect().json
            time.sleep(1)
        raise Failed(repr(response))

    def list(self, path, limit=100):
        """Returns the objects of all pages."""
        page = self.must("GET", f"{path}?limit={limit}")
        objects = page["items"]
        while position := page["metadata"].get("continue"):
            page = self.must("GET", f"{path}?limit={limit}&continue={position}")
            objects += page["items"]
        return objects


class Watch:
    """One watch from the present, which is never resumed: it ends if the API server loses its place in the store."""

    def __init__(self, server, path, name):
        path += f"?fieldSelector=metadata.name={name}"
        version = server.plane.must("GET", path)["metadata"]["resourceVersion"]
        connection = connect(server.url, None, server.plane.tls)
        query = f"&watch=1&resourceVersion={version}&timeoutSeconds=86400"
        connection.request("GET", path + query, headers=server.plane.headers)
        response = connection.getresponse()
        assert response.status == 200, response.read()
        self.events = []
        self.thread = threading.Thread(target=self.follow, args=(response,), daemon=True)
        self.thread.start()

    def follow(self, response):
        with contextlib.suppress(OSError, http.client.HTTPException):
            self.events.extend(json.loads(line) for line in response)

    def through(self, last):
        """Returns all objects, once `last` has arrived."""

        def has_arrived():
            assert self.thread.is_alive(), f"the watch has ended with {self.events[-1:]}"
            return any(event["object"] == last for event in self.events)

        wait_for(has_arrived, "the watch has the last write", 30)
        return [event["object"] for event in self.events]
