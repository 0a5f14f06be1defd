"""Reuses the connections to the nodes, because a TLS handshake costs more than most requests."""
import select
import time

from harness.transport import connect, exchange

# Far below a node's idle timeout, so that it never closes a connection while a request is on its way.
MAX_IDLE_SECONDS = 2


class Connections:
    """Keeps one idle connection to each node. Concurrent requests open further ones. No request is retried."""

    def __init__(self):
        self.idle = {}

    def send(self, node, method, path, body, headers):
        connection = self.take(node)
        try:
            response = exchange(connection, method, path, body, headers)
        except OSError:
            connection.close()
            node.expect_no_crash()
            raise
        kept, _ = self.idle.setdefault(node.url, (connection, time.monotonic()))
        if kept is not connection:
            connection.close()
        return response

    def take(self, node):
        connection, used = self.idle.pop(node.url, (None, 0))
        if connection and connection.sock:
            # An idle socket is readable only if the node has closed it.
            if time.monotonic() - used < MAX_IDLE_SECONDS and not select.select([connection.sock], [], [], 0)[0]:
                return connection
            connection.close()
        return connect(node.url, tls=node.tls)

    def close(self):
        for connection, _ in self.idle.values():
            connection.close()
