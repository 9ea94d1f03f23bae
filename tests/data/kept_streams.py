"""Captures what real servers replicate: kept_streams.py NAME=REDIS_SERVER...

Writes beside itself, for the tests of src/features/lost_writes:
  kept-NAME-stream.resp    the replication stream of the writes below
  kept-NAME-commands.resp  the server's COMMAND INFO on what may stand in such a stream
  kept-NAME-keys.resp      its COMMAND GETKEYS on each command of the stream, one reply after the other
"""

import pathlib
import socket
import subprocess
import sys
import tempfile

# Each is sent to a fresh server. What an older one does not know, it refuses.
WRITES = r"""
SET plain value
SET seconds value EX 1000
SET millis value PX 1000000
SET once value NX EX 1000
SET once value KEEPTTL
SETEX setex 1000 value
PSETEX psetex 1000000 value
SETNX setnx value
GETSET plain other
GETEX plain EX 1000
GETEX plain PX 1000000
GETEX plain PERSIST
GETDEL setnx
EXPIRE plain 1000
PEXPIRE plain 1000000
EXPIREAT plain 4000000000
PEXPIREAT plain 4000000000000
EXPIRE plain 2000 XX
PERSIST plain
MSET a 1 b 2 {m}c 3
MSETNX d 1 e 2
MSETEX 2 ex1 v ex2 v EX 1000
INCR counter
INCRBY counter 5
DECR counter
INCRBYFLOAT counter 1.5
APPEND plain more
SETRANGE plain 2 xx
SETBIT bits 7 1
BITFIELD bits SET u8 0 200
BITOP AND bits2 bits plain
PFADD hll a b c
PFMERGE hll2 hll
RENAME a a2
RENAMENX b b2
COPY a2 a3
COPY a2 a3 DB 2 REPLACE
MOVE b2 2
DEL d e missing
UNLINK {m}c
RPUSH list 3 1 2 5 4
LPUSH list 0
LINSERT list BEFORE 0 x
LREM list 1 x
LSET list 0 9
LTRIM list 0 8
LPOP list
RPOP list 1
LMPOP 2 nolist list LEFT COUNT 1
BLPOP nolist list 1
BLMPOP 1 2 nolist list RIGHT
RPOPLPUSH list list2
LMOVE list2 list LEFT RIGHT
BLMOVE list list2 LEFT RIGHT 1
RPUSH list 7 8 9
SORT list STORE sorted
SORT list BY nosort STORE sorted
SORT list BY w_* GET # STORE sorted
SADD set a b c d
SADD set2 b c
SREM set a
SPOP set
SPOP set 1
SMOVE set2 set b
SINTERSTORE set3 set set2
SUNIONSTORE set3 set set2
SDIFFSTORE set3 set set2
ZADD z 1 one 2 two 3 three 4 four
ZADD z2 2 two 5 five
ZINCRBY z 5 one
ZUNIONSTORE z3 2 z z2 WEIGHTS 2 3
ZINTERSTORE z4 2 z z2
ZDIFFSTORE z5 2 z z2
ZRANGESTORE z6 z 0 1
ZREM z two
ZPOPMIN z
ZMPOP 2 noz z2 MAX COUNT 1
BZPOPMIN noz z3 1
BZMPOP 1 2 noz z3 MIN
ZREMRANGEBYRANK z3 0 0
GEOADD geo 13.361389 38.115556 Palermo 15.087269 37.502669 Catania
GEORADIUS geo 15 37 200 km STORE geo2
GEORADIUSBYMEMBER geo Palermo 200 km STOREDIST geo3
GEOSEARCHSTORE geo4 geo FROMLONLAT 15 37 BYRADIUS 200 km
HSET h f1 v1 f2 v2 f3 v3
HINCRBY h n 3
HINCRBYFLOAT h n 0.5
HDEL h f3
HEXPIRE h 1000 FIELDS 1 f1
HPEXPIRE h 1000000 FIELDS 1 f1
HPERSIST h FIELDS 1 f1
HSETEX h EX 1000 FIELDS 1 f1 v
HGETEX h EX 2000 FIELDS 1 f1
HGETDEL h FIELDS 1 f2
XADD stream MAXLEN ~ 100 * field value
XADD stream * field value
XGROUP CREATE stream group 0
XREADGROUP GROUP group consumer COUNT 1 STREAMS stream >
XREADGROUP GROUP group consumer COUNT 1 NOACK STREAMS stream >
XTRIM stream MAXLEN 1
RESTORE restored 1000000 DUMPED
RESTORE restored 0 DUMPED REPLACE
EVAL redis.call('set',KEYS[1],'x','EX',1000)redis.call('incr',KEYS[2]) 2 script1 script2
EVAL redis.call('incr',KEYS[1]) 1 script2
MULTI
SET t1 v EX 1000
INCR counter2
SET t2 v
EXEC
SELECT 3
SET plain value
MULTI
SET t1 v
SELECT 5
SET t2 v
EXEC
SELECT 0
SCRIPT LOAD return(1)
FUNCTION LOAD #!lua\x20name=lib\nredis.register_function{function_name='f',callback=function(keys)return\x20redis.call('incr',keys[1])end}
FCALL f 1 fkey
PUBLISH channel message
SPUBLISH channel message
SWAPDB 0 7
SET expires v PX 1
WAITGONE expires
FLUSHDB
FLUSHALL
SET last value
WAIT 1 1
"""

# What may come besides: asked for with the names in the stream.
OTHERS = """bitfield copy del eval evalsha evalsha_ro eval_ro fcall fcall_ro flushall flushdb function georadius
georadiusbymember lmpop migrate move msetex object pexpireat publish script sort sort_ro spublish swapdb xclaim xgroup
xreadgroup zdiffstore zinterstore zmpop zunionstore"""


class Link:
    def __init__(self, path):
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.settimeout(20)
        self.socket.connect(path)
        self.file = self.socket.makefile("rb")

    def send(self, *words):
        words = [w if isinstance(w, bytes) else str(w).encode() for w in words]
        self.socket.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))

    def raw(self):
        """One reply, as its bytes."""
        line = self.file.readline()
        if line[:1] == b"$" and line != b"$-1\r\n":
            return line + self.file.read(int(line[1:]) + 2)
        if line[:1] == b"*" and line != b"*-1\r\n":
            return line + b"".join(self.raw() for _ in range(int(line[1:])))
        return line

    def ask(self, *words):
        self.send(*words)
        return self.raw()


def text(reply):
    return reply.split(b"\r\n", 1)[1][:-2] if reply[:1] == b"$" else reply.strip()


def info(link, field):
    lines = text(link.ask("INFO", "replication")).decode().splitlines()
    return next(line.split(":")[1] for line in lines if line.startswith(field + ":"))


def write(link, line):
    words = [w.encode().decode("unicode_escape") for w in line.split(" ")]
    if words[0] == "WAITGONE":  # until the server has replicated that a key's time is over
        while link.ask("EXISTS", words[1]) != b":0\r\n":
            pass
        return
    if "DUMPED" in words:
        dump = text(link.ask("DUMP", "plain"))
        words = [dump if w == "DUMPED" else w for w in words]
    said = link.ask(*words)
    if said[:1] == b"-":
        print("  refused:", line[:60], said.decode().strip()[:70])


def commands(stream):
    """Each command of the stream as its words."""
    at = 0
    while at < len(stream):
        end = stream.index(b"\r\n", at)
        count, at, words = int(stream[at + 1 : end]), end + 2, []
        for _ in range(count):
            end = stream.index(b"\r\n", at)
            size = int(stream[at + 1 : end])
            words.append(stream[end + 2 : end + 2 + size])
            at = end + 4 + size
        yield words


def begin_backlog(path):
    """A server has one from the first full copy on."""
    link = Link(path)
    link.send("PSYNC", "?", "-1")
    while not link.file.readline().startswith(b"+FULLRESYNC"):
        pass
    link.socket.close()


def take(path):
    link = Link(path)
    begin_backlog(path)
    start = int(info(link, "master_repl_offset"))
    replica = Link(path)
    replica.ask("REPLCONF", "capa", "psync2")
    said = replica.ask("PSYNC", info(link, "master_replid"), start + 1)
    assert said.startswith(b"+CONTINUE"), said
    for line in WRITES.strip().splitlines():
        write(link, line)
    stream = replica.file.read(int(info(link, "master_repl_offset")) - start)
    every = list(commands(stream))
    names = sorted({w[0].decode().lower() for w in every} | set(OTHERS.split()))
    rules = [link.ask("COMMAND", "INFO", name) for name in names]
    known = [r[4:] for r in rules if not r.startswith((b"*1\r\n*-1", b"*1\r\n$-1"))]
    rules = b"*%d\r\n" % len(known) + b"".join(known)
    keys = b"".join(link.ask("COMMAND", "GETKEYS", *words) for words in every)
    return stream, rules, keys


def main():
    here = pathlib.Path(__file__).parent
    for argument in sys.argv[1:]:
        name, server = argument.split("=", 1)
        print(name)
        with tempfile.TemporaryDirectory() as folder:
            path = folder + "/socket"
            options = ["--port", "0", "--unixsocket", path, "--dir", folder, "--save", "", "--repl-diskless-sync-delay", "0"]
            with subprocess.Popen([server, *options], stdout=subprocess.PIPE) as process:
                try:
                    for line in process.stdout:
                        if b"ready to accept connections" in line.lower():
                            break
                    taken = take(path)
                finally:
                    process.terminate()
        for part, content in zip(("stream", "commands", "keys"), taken):
            (here / f"kept-{name}-{part}.resp").write_bytes(content)


if __name__ == "__main__":
    main()
