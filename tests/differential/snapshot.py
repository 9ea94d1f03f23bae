"""Reads what a server will hold once the short TTLs have passed: values, and the TTLs of keys, fields and members."""
import collections
import hashlib
import time

from connection import ErrorReply, ServerError, as_fields

State = collections.namedtuple("State", "type expires_at value")
SHORT_MS = 600 * 1000  # between the generator's short and long TTLs

# DEBUG DIGEST-VALUE would miss expiry times and consumer groups.
DESCRIBE = """#!lua flags=no-writes
local key = KEYS[1]
local kind = redis.call('TYPE', key).ok
local value = {}
if kind == 'string' then value = redis.call('GET', key)
elseif kind == 'list' then value = redis.call('LRANGE', key, 0, -1)
elseif kind == 'zset' then value = redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')
elseif kind == 'stream' then value = redis.call('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0)
elseif kind == 'array' then value = {redis.call('ARSCAN', key, 0, 100000), redis.call('ARNEXT', key)}
elseif kind == 'hash' then
    for i, field in ipairs(redis.call('HKEYS', key)) do
        local expiry = redis.pcall('HPEXPIRETIME', key, 'FIELDS', 1, field)
        value[i] = {field, redis.call('HGET', key, field), expiry[1] or -1}
    end
elseif kind == 'set' then
    for i, member in ipairs(redis.call('SMEMBERS', key)) do
        local expiry = redis.pcall('SPEXPIRETIME', key, 'MEMBERS', 1, member)
        value[i] = {member, expiry[1] or -1}
    end
elseif kind == 'pathhash' then
    for i, path in ipairs(redis.call('PHPATHSCAN', key, 0, 'COUNT', 1000)[2]) do
        local fields = redis.call('PHGETALL', key, path)
        for j = 1, #fields, 2 do value[#value + 1] = {path, fields[j], fields[j + 1]} end
    end
elseif kind == 'vectorset' then
    for i, member in ipairs(redis.call('VRANDMEMBER', key, 1000)) do
        value[i] = {member, redis.call('VEMB', key, member), redis.call('VGETATTR', key, member)}
    end
elseif kind ~= 'none' then return redis.error_reply('the test cannot read the type ' .. kind)
end
return {kind, redis.call('PEXPIRETIME', key), value}"""


def describe(name):
    """The command that reads a key, for parse(). take() loads the script."""
    return ["EVALSHA", hashlib.sha1(DESCRIBE.encode()).hexdigest(), 1, name]


def is_short(expires_at):
    return expires_at != -1 and expires_at < time.time() * 1000 + SHORT_MS


def replicated_part(stream):
    """A stream without what replication does not carry: read counters, idle times and implicit idle consumers."""
    def group_part(group):
        consumers = [(consumer["name"], consumer["pel-count"]) for consumer in map(as_fields, group["consumers"])
                     if consumer["pel-count"] or consumer["name"].startswith("registered")]
        return group["name"], group["last-delivered-id"], group["pending"], consumers

    names = ("entries", "last-generated-id", "max-deleted-entry-id", "entries-added",
             "idmp-duration", "idmp-maxsize", "pids-tracked", "iids-tracked")
    return [stream.get(name) for name in names] + [group_part(as_fields(group)) for group in stream["groups"]]


def parse(reply):
    """The State of a key, or None if it is missing or about to expire."""
    if isinstance(reply, ErrorReply):
        raise ServerError(reply)
    kind, expires_at, value = reply
    has_parts = kind in ("hash", "set")
    if has_parts:
        value = [part for part in value if not is_short(part[-1])]
    if kind == "none" or is_short(expires_at) or (has_parts and not value):
        return None
    if kind in ("hash", "set", "pathhash", "vectorset"):
        value = sorted(value)
    elif kind == "stream":
        value = replicated_part(as_fields(value))
    return State(kind, None if expires_at == -1 else expires_at, value)


def replies(connection):
    connection.call("SCRIPT", "LOAD", DESCRIBE)
    for database in [int(name[2:]) for name in connection.info("keyspace")]:
        connection.call("SELECT", database)
        names = connection.call("KEYS", "*")
        yield from zip([(database, name) for name in names], connection.pipeline([describe(name) for name in names]))


def take(connection):
    """Map (database, name) to State."""
    states = {key: parse(reply) for key, reply in replies(connection)}
    return {key: state for key, state in states.items() if state}
