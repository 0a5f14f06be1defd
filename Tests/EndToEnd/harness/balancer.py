"""One address for all nodes."""

import contextlib
import socket
import socketserver
import threading

from .ports import reserve_port


class Balancer(socketserver.ThreadingTCPServer):
    """A connection goes to the first node in `order` that accepts it, and ends when that node dies."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, cluster):
        super().__init__(("127.0.0.1", reserve_port()), None)
        self.cluster = cluster
        self.order = list(cluster.nodes)
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def finish_request(self, client, _):
        for id in self.order:
            try:
                node = socket.create_connection(tuple(self.cluster[id].address.split(":")))
            except OSError:
                continue
            with node:
                requests = threading.Thread(target=copy, args=(client, node), daemon=True)
                requests.start()
                copy(node, client)
                requests.join()
            return


def copy(source, target):
    with contextlib.suppress(OSError):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while part := source.recv(1 << 16):
            target.sendall(part)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)
