"""A binary-safe RESP2 client. Strings are Latin-1, so that each character stands for one byte."""
import select
import socket

CLIENT_NAME = "differential"


class ErrorReply(str):
    """An error reply. Pipelines return it as a value, because random commands often fail."""


class ServerError(Exception):
    """A command that must succeed has failed."""


def encode(command):
    words = [str(word) for word in command]
    return (f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode("latin-1")


def read_reply(stream):
    header = stream.readline().decode("latin-1")
    if not header:
        raise ConnectionResetError("the server closed the connection")
    marker, value = header[0], header[1:-2]
    if marker in "+-":
        return value if marker == "+" else ErrorReply(value)
    number = int(value)
    if marker == ":":
        return number
    if number < 0:
        return None
    if marker == "*":
        return [read_reply(stream) for _ in range(number)]
    return stream.read(number + 2)[:-2].decode("latin-1")


def as_fields(reply):
    return dict(zip(reply[::2], reply[1::2]))


class Connection:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.stream = self.socket.makefile("rb")
        self.call("CLIENT", "SETNAME", CLIENT_NAME)

    def close(self):
        self.stream.close()
        self.socket.close()

    def send(self, *commands):
        self.socket.sendall(b"".join(map(encode, commands)))

    def read(self):
        return read_reply(self.stream)

    def has_reply(self, seconds=0):
        return bool(select.select([self.socket], [], [], seconds)[0])

    def pipeline(self, commands):
        self.send(*commands)
        return [self.read() for _ in commands]

    def call(self, *command):
        reply, = self.pipeline([command])
        if isinstance(reply, ErrorReply):
            raise ServerError(f"{command[0]}: {reply}")
        return reply

    def info(self, section):
        return dict(line.split(":", 1) for line in self.call("INFO", section).splitlines() if ":" in line)
