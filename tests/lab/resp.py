"""A minimal RESP2 client for a server's Unix socket, which no network fault affects."""
import socket

from credentials import PASSWORD


class ServerError(Exception):
    """An error reply."""


class Client:
    def __init__(self, path):
        self.path = str(path)
        self.stream = None

    def call(self, *words):
        """Send a command and return its reply. Reconnects, because a switchover closes clients' connections."""
        for attempts_left in (2, 1, 0):
            try:
                if self.stream is None:
                    self._connect()
                return self._exchange(words)
            except OSError:
                self.stream = None
                if not attempts_left:
                    raise

    def fields(self, *words):
        """A reply of alternating names and values, as a dictionary."""
        return as_fields(self.call(*words))

    def info(self, section):
        return dict(line.split(":", 1) for line in self.call("INFO", section).splitlines() if ":" in line)

    def _connect(self):
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(20)
            connection.connect(self.path)
            self.stream = connection.makefile("rwb")
        self._exchange(("AUTH", "admin", PASSWORD))

    def _exchange(self, words):
        request = f"*{len(words)}\r\n" + "".join(f"${len(str(word))}\r\n{word}\r\n" for word in words)
        self.stream.write(request.encode("ascii"))
        self.stream.flush()
        return self._reply()

    def _reply(self):
        header = self.stream.readline().decode()
        if not header:
            raise ConnectionResetError(f"{self.path} closed the connection")
        marker, value = header[0], header[1:-2]
        if marker == "-":
            raise ServerError(value)
        if marker == "+":
            return value
        number = int(value)
        if marker == ":":
            return number
        if number < 0:
            return None
        if marker == "*":
            return [self._reply() for _ in range(number)]
        return self.stream.read(number + 2)[:-2].decode(errors="replace")


def as_fields(reply):
    return dict(zip(reply[::2], reply[1::2]))
