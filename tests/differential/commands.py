"""Templates of all write commands.

(a|b) is a choice, [a|b] an optional choice, $name a placeholder of generator.py, and ; separates commands.
The last command of a template is the one that it is named after. A server rejects the options that it lacks.
VADD never updates an element, because Redis 8.8 does not replicate that.
"""
EXPIRY = "(EX $seconds|PX $ms|EXAT $at_seconds|PXAT $at_ms)"
CONDITION = "[NX|XX|GT|LT]"
DISTANT = f"({2 ** 46 - 1}|{2 ** 48 - 1}|253402300799000|{2 ** 62})"  # the limits of field TTLs, 9999, and beyond
FIELDS = "FIELDS (1 $field|2 $field $field|3 $field $field $field)"
PAIRS = "FIELDS (1 $field $value|2 $field $value $field $value)"
MEMBERS = "MEMBERS (1 $member|2 $member $member)"
BATCH = "[(COUNT|EXACTLY) $count (OBO|BULK)]"
SIDE = "(LEFT|RIGHT)"
TRIM = "(MAXLEN [=|~] $count|MINID $id|MAXLEN ~ 0 LIMIT 200|MINID ~ 5 LIMIT 200)"
REFERENCES = "[KEEPREF|DELREF|ACKED]"
COMBINE = "$zset 2 $zset ($zset|$set) [WEIGHTS 2 0.5] [AGGREGATE (MIN|MAX|COUNT)]"
PENDING = "XGROUP CREATE $stream $group 0 MKSTREAM ; XADD $same * f $value ; XREADGROUP GROUP $group c1 STREAMS $same >"
RESTORE = "$any (0 $payload|$ms $payload|$at_ms $payload ABSTTL) (REPLACE|REPLACE|) [IDLETIME 5]"

TEMPLATES = f"""
APPEND $string $value
SET $string $value [NX|XX] [GET] [{EXPIRY}|{EXPIRY}|KEEPTTL]
SET ($counter|$any) $number [{EXPIRY}|KEEPTTL]
SET $string $value (IFEQ|IFNE) $value [{EXPIRY}]
SETEX $string $seconds $value
PSETEX $string $ms $value
SETNX $string $value
SETRANGE $string $count $value
GETSET $string $value
GETDEL $string
GETEX $string ({EXPIRY}|PERSIST)
MSET $string $value $counter $number
MSETNX $string $value [$string $value]
MSETEX 2 $string $value $counter $number [NX|XX] [{EXPIRY}|KEEPTTL]
DELEX $string [IFEQ $value|IFNE $value]
SET $string lock [PX $ms] ; DELIFEQ $same lock
INCR $counter
INCR $counter ; PEXPIRE $same $ms [NX] ; INCR $same
DECR $counter
INCRBY $counter $number
DECRBY $counter $number
INCRBYFLOAT $counter (1|2.5|-0.5)
INCREX $counter [BYINT $number|BYFLOAT 2] [UBOUND 50] [{EXPIRY} [ENX]|PERSIST]
SETBIT $string $number (0|1)
BITFIELD $string [OVERFLOW SAT] (SET u8 $count $number|INCRBY i5 $count $number)
BITOP (AND|OR|XOR|DIFF|ONE) $string $string $string
BITOP NOT $string $string
PFADD $hll $member $value
PFADD $hll $value ; PFCOUNT $same
PFMERGE $hll $hll [$hll]
PFDEBUG TODENSE $hll

DEL $any [$any]
UNLINK $any [$any]
EXPIRE $any ($seconds|$seconds|$seconds|-1) {CONDITION}
PEXPIRE $any $ms {CONDITION}
EXPIREAT $any ($at_seconds|$at_seconds|$at_seconds|1) {CONDITION}
PEXPIREAT $any $at_ms {CONDITION}
PEXPIREAT $any {DISTANT} {CONDITION}
PERSIST $any
PEXPIRE $any $ms ; PERSIST $same
[PEXPIRE $any $ms ;] RENAME $last $sibling
RENAMENX $any $sibling
[PEXPIRE $any $ms ;] COPY $last $sibling [DB $database] [REPLACE]
[PEXPIRE $any $ms ;] MOVE $last $database
RESTORE {RESTORE}
RESTORE-ASKING {RESTORE}
SORT ($list|$set|$zset) ALPHA [DESC] [LIMIT 0 3] STORE $list

LPUSH $list $member [$member]
RPUSH $list $member [$member $member]
LPUSHX $list $member
RPUSHX $list $member
LPOP $list [$count]
RPOP $list [$count]
LINSERT $list (BEFORE|AFTER) $member $value
LSET $list (0|-1|2) $value
LREM $list (0|1|-1) $member
LTRIM $list (0|1|5) (-1|-2|2)
LMOVEM $list $list {SIDE} {SIDE} {BATCH}
RPUSH $list $member ; BLMOVEM $same $list {SIDE} {SIDE} 0.01 [COUNT $count (OBO|BULK)]
LMOVE $list $list {SIDE} {SIDE}
RPOPLPUSH $list $list
LMPOP 2 $list $list {SIDE} [COUNT $count]
RPUSH $list $member ; BLPOP $same $list 0.01
RPUSH $list $member ; BRPOP $same $list 0.01
RPUSH $list $member ; BLMOVE $same $list {SIDE} {SIDE} 0.01
RPUSH $list $member ; BRPOPLPUSH $same $list 0.01
RPUSH $list $member ; BLMPOP 0.01 2 $same $list {SIDE} [COUNT $count]
PEXPIRE $list $ms ; LPOP $same 1000 ; RPUSH $same $member

SADD $set $member [$member $member]
SREM $set $member [$member]
SPOP $set [$count]
SMOVE $set $set $member
SDIFFSTORE $set $set $set
SINTERSTORE $set $set $set
SUNIONSTORE $set $set $set

ZADD $zset [NX|XX|GT|LT] [CH] $number $member [$number $member]
ZINCRBY $zset ($number|0.1) $member
ZREM $zset $member [$member]
ZPOPMIN $zset [$count]
ZPOPMAX $zset [$count]
ZMPOP 2 $zset $zset (MIN|MAX) [COUNT $count]
ZADD $zset $number $member ; BZPOPMIN $same $zset 0.01
ZADD $zset $number $member ; BZPOPMAX $same $zset 0.01
ZADD $zset $number $member ; BZMPOP 0.01 2 $same $zset (MIN|MAX) [COUNT $count]
ZMOVE $zset $zset (MIN|MAX|BYSCORE 0 $number) [COUNT $count]
ZADD $zset $number $member ; BZMOVE $same $zset (MIN|MAX) 0.01 [COUNT $count]
ZMOVEMEMBER $zset $zset [NX|XX] {MEMBERS}
ZREMRANGEBYRANK $zset 0 (0|1)
ZREMRANGEBYSCORE $zset $number +inf
ZREMRANGEBYLEX $zset - +
ZRANGESTORE $zset $zset (0 $count|0 $number BYSCORE|0 -1 REV)
ZDIFFSTORE $zset 2 $zset $zset
ZINTERSTORE {COMBINE}
ZUNIONSTORE {COMBINE}
GEOADD $geo [NX|XX] 13.$count 52.$number $member
GEORADIUS $geo 13 52 (60|200) km (STORE $geo|STOREDIST $zset)
GEORADIUSBYMEMBER $geo $member (60|200) km (STORE $geo|STOREDIST $zset)
GEOSEARCHSTORE $geo $geo FROMLONLAT 13 52 (BYRADIUS 90 km|BYBOX 300 300 km) [ASC COUNT $count]

HSET $hash $field ($value|$number) [$field $number]
HMSET $hash $field $number $field $value
HSETNX $hash $field $value
HDEL $hash $field [$field $field]
HINCRBY $hash $field $number
HINCRBYFLOAT $hash $field (1|0.5)
HEXPIRE $hash ($seconds|$seconds|0) {CONDITION} {FIELDS}
HPEXPIRE $hash $ms {CONDITION} {FIELDS}
HPEXPIRE $hash $ms FIELDS 4 f0 f1 f2 f3 ; HINCRBY $same $field 1 ; HPEXPIRE $same $ms {CONDITION} {FIELDS}
HEXPIREAT $hash $at_seconds {CONDITION} {FIELDS}
HPEXPIREAT $hash ($at_ms|$at_ms|1) {CONDITION} {FIELDS}
[HPEXPIRE $hash $ms {FIELDS} ;] HPERSIST $last {FIELDS}
HPEXPIREAT $hash {DISTANT} {CONDITION} {FIELDS}
HGETDEL $hash {FIELDS}
HGETEX $hash ({EXPIRY}|PERSIST) {FIELDS}
HSETEX $hash [FNX|FXX] [{EXPIRY}|{EXPIRY}|KEEPTTL] {PAIRS}
HSETEX $hash (NX|XX) [{EXPIRY}] {PAIRS}
HPEXPIRE $hash $ms {FIELDS} ; (RENAME $same $sibling|COPY $same $sibling REPLACE) ; HPERSIST $same {FIELDS}
HIMPORT PREPARE fields f0 f1 ; HIMPORT SET $hash fields $number $value

PHSET $paths $member [FNX|FXX] {PAIRS}
PHMSET $paths $member {PAIRS} [$member {PAIRS}]
PHDEL $paths $member $field
PHPATHDEL $paths ($member|m WITHSUBPATHS)

XADD $stream [NOMKSTREAM] [{TRIM}] (*|$id|9-*) $field $value
XADD $stream (IDMP producer $member [MAXLEN 2]|DELREF MAXLEN 2) * $field $value
XADD $stream IDMP producer m0 * f v ; XADD $same IDMP producer m0 [MAXLEN 2] * f v
XDEL $stream $id [$id]
XTRIM $stream {TRIM} [{REFERENCES}]
XSETID $stream $at_ms-0 [ENTRIESADDED 100 MAXDELETEDID 1-1]
XGROUP CREATE $stream (workers|auditors) (0|$id|$) [MKSTREAM] [ENTRIESREAD 2]
XGROUP CREATECONSUMER $stream $group registered$count
{PENDING} ; XGROUP DELCONSUMER $same $group (c1|c2|registered$count)
XGROUP DESTROY $stream (workers|auditors)
XGROUP SETID $stream $group (0|$id|$)
XREADGROUP GROUP $group (c1|c2) [COUNT $count] [NOACK] STREAMS $stream >
{PENDING} ; XREADGROUP GROUP $group c2 CLAIM 0 [NOACK] STREAMS $same >
{PENDING} ; XDEL $same $id $id ; XAUTOCLAIM $same $group c2 0 0
{PENDING} ; XACK $same $group $id $id
{PENDING} ; XCLAIM $same $group c2 0 $id $id [IDLE 500] [RETRYCOUNT 3] [FORCE] [JUSTID]
{PENDING} ; XAUTOCLAIM $same $group c2 0 0 [COUNT $count] [JUSTID]
{PENDING} ; XACKDEL $same $group {REFERENCES} IDS 2 $id $id
{PENDING} ; XNACK $same $group (SILENT|FAIL|FATAL) IDS 2 $id $id [RETRYCOUNT 2] [FORCE]
XDELEX $stream {REFERENCES} IDS 2 $id $id
XCFGSET $stream IDMP-DURATION (3600|7200) [IDMP-MAXSIZE 1$number]
XADD $stream $now-0 f v ; XIDMPRECORD $same producer $member $now-0

ARSET $array $count $value [$value]
ARMSET $array $count $value $number $value
ARINSERT $array $value [$value]
ARRING $array (3|5) $value [$value]
ARSEEK $array $count
ARDEL $array $count [$count]
ARDELRANGE $array 0 $count
VREM $vectors m2 ; VADD $same VALUES 2 $count $number m2 [SETATTR {{"n":$number}}]
VREM $vectors $member
VSETATTR $vectors $member {{"n":$number}}

BLESS SET $any NO-EVICT
BLESS SET $any NO-EVICT ; BLESS CLEAR $same NO-EVICT
PUBLISH channel $value
"""

# redoubt never gives these back. Only some seeds send them.
NEVER_GIVEN_BACK = f"""
FLUSHDB [ASYNC|SYNC]
FLUSHALL [ASYNC|SYNC]
SWAPDB 0 (1|5)
FUNCTION LOAD REPLACE $library
FUNCTION LOAD REPLACE $library ; FUNCTION DELETE extra
FUNCTION FLUSH
FUNCTION RESTORE $functions REPLACE
RPUSH $list $member ; SORT $same (BY weight:*|ALPHA GET weight:*) STORE $list
XADD $stream (IDMPAUTO producer|IDMP producer $number MAXLEN 0) * $field $value
SADDEX $set [MNX|MXX] [{EXPIRY}|KEEPTTL] {MEMBERS}
SEXPIRE $set $seconds {CONDITION} {MEMBERS}
SPEXPIRE $set $ms {CONDITION} {MEMBERS}
SEXPIREAT $set $at_seconds {CONDITION} {MEMBERS}
SPEXPIREAT $set $at_ms {CONDITION} {MEMBERS}
SADD $set m0 ; SPEXPIRE $same $ms MEMBERS 1 m0 ; SPERSIST $same MEMBERS 1 m0
"""
NEVER_GIVEN_BACK_IN_CLUSTER = """
EVAL $cross_slot_script 0
SET $string $value ; CLUSTER FLUSHSLOT $slot
"""

EXCLUDED = {
    "migrate": "it needs another server, and is replicated as DEL",
    "trimslots": "it deletes only keys of slots that the node does not serve, which no client can have written",
}

# These create a key of each type for the data from before the failover.
CREATORS = {
    "string": "SET $key $value",
    "counter": "SET $key $number",
    "hll": "PFADD $key $member $member",
    "list": "RPUSH $key $member $member $member $member",
    "set": "SADD $key $member $member $member $member",
    "zset": "ZADD $key $number $member $number $member $number $member",
    "geo": "GEOADD $key 13.1 52.1 $member 13.5 52.5 $member 13.9 52.9 $member",
    "hash": "HSET $key f0 $number f1 $number $field $value",
    "stream": "XADD $key 1-1 f a ; XADD $key 2-1 f b ; XADD $key 3-1 f c ; XGROUP CREATE $key workers 0",
    "array": "ARSET $key 0 $value $value $value",
    "paths": "PHSET $key m0 FIELDS 1 f0 $value ; PHSET $key $member FIELDS 1 $field $value",
    "vectors": "VADD $key VALUES 2 1 2 m0 ; VADD $key VALUES 2 3 1 m1",
}


def command_name(words):
    """The name that COMMAND uses."""
    name = words[0].lower()
    return f"{name}|{words[1].lower()}" if name in ("xgroup", "function", "cluster", "bless", "himport") else name


def template_name(template):
    return command_name(template.split(";")[-1].lstrip("] ").split())


def templates(text, known_commands):
    return [line for line in text.splitlines() if line and template_name(line) in known_commands]


def server_commands(connection):
    """Map the name of each command and subcommand to whether it is a write."""
    return {entry[0].lower(): "write" in entry[2]
            for command in connection.call("COMMAND") for entry in [command, *command[9]]}
