#include "model/clients/command_traits.h"

#include <string.h>

#include "base/text.h"
#include "model/clients/clients.h"

/* The lists have what COMMAND reports in Redis 6.2 to 8.12 and Valkey 8 to 9.2. BLESS and
 * HIMPORT are left out, because only some of their subcommands write. */
static const char write_commands[] =
    " append ardel ardelrange arinsert armset arring arseek arset bitfield bitop blmove "
    "blmovem blmpop blpop brpop brpoplpush bzmove bzmpop bzpopmax bzpopmin copy decr decrby "
    "del delex delifeq expire expireat flushall flushdb geoadd georadius georadiusbymember "
    "geosearchstore getdel getex getset hdel hexpire hexpireat hgetdel hgetex hincrby "
    "hincrbyfloat hmset hpersist hpexpire hpexpireat hset hsetex hsetnx incr incrby "
    "incrbyfloat increx linsert lmove lmovem lmpop lpop lpush lpushx lrem lset ltrim migrate "
    "move mset msetex msetnx persist pexpire pexpireat pfadd pfdebug pfmerge phdel phmset "
    "phpathdel phset psetex rename renamenx restore restore-asking rpop rpoplpush rpush rpushx "
    "sadd saddex sdiffstore set setbit setex setnx setrange sexpire sexpireat sinterstore "
    "smove sort spersist spexpire spexpireat spop srem sunionstore swapdb trimslots unlink "
    "vadd vrem vsetattr xack xackdel xadd xautoclaim xcfgset xclaim xdel xdelex xgroup "
    "xidmprecord xnack xreadgroup xsetid xtrim zadd zdiffstore zincrby zinterstore zmove "
    "zmovemember zmpop zpopmax zpopmin zrangestore zrem zremrangebylex zremrangebyrank "
    "zremrangebyscore zunionstore ";

/* A write pause also postpones these, because they may replicate (server.c:processCommand). */
static const char replicated_commands[] =
    " eval evalsha exec fcall function pfcount publish script spublish ";

/* NULL stands for a client that has sent no command. */
static const char other_commands[] =
    " NULL acl arcount arget argetrange argrep arinfo arlastitems arlen armget arnext arop "
    "arscan asking auth backup bgrewriteaof bgsave bitcount bitfield_ro bitpos "
    "bitrangeintarray client cluster clusterscan command commandlog config dbsize debug digest "
    "discard dump echo eval_ro evalsha_ro exists expiretime failover fcall_ro geodist geohash "
    "geopos georadius_ro georadiusbymember_ro geosearch get getbit getrange hello hexists "
    "hexpiretime hget hgetall hkeys hlen hmget hotkeys hpexpiretime hpttl hrandfield hscan "
    "hstrlen httl hvals info keys lastsave latency lcs lindex llen lolwut lpos lrange memory "
    "mget module monitor multi object pexpiretime pfselftest phget phgetall phmget phpathcount "
    "phpathexists phpathscan phprefixes phscan ping psubscribe psync pttl pubsub punsubscribe "
    "quit randomkey readonly readwrite replconf replicaof reset role save scan scard sdiff "
    "sdiffcard select sentinel sexpiretime shutdown sinter sintercard sismember slaveof "
    "slowlog smembers smismember sort_ro spexpiretime spttl srandmember sscan ssubscribe "
    "strlen sttl subscribe substr sunion sunioncard sunsubscribe sync time touch ttl type "
    "unsubscribe unwatch vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange "
    "vsim wait waitaof watch xinfo xlen xpending xrange xread xrevrange zcard zcount zdiff "
    "zinter zintercard zlexcount zmscore zrandmember zrange zrangebylex zrangebyscore zrank "
    "zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion ";

/* The writes that can wait without a pause. */
static const char blocking_commands[] =
    " blmove blmovem blmpop blpop brpop brpoplpush bzmove bzmpop bzpopmax bzpopmin flushall "
    "flushdb xreadgroup ";

/* A subcommand counts as its command. */
static bool is_in(const char *list, struct span name)
{
	struct span command = span_cut(&name, '|');
	char word[COMMAND_NAME_BYTES];

	if (command.len == 0 || command.len + 2 >= sizeof(word))
		return false;
	word[0] = word[command.len + 1] = ' ';
	memcpy(word + 1, command.at, command.len);
	word[command.len + 2] = '\0';
	return strstr(list, word) != NULL;
}

static const struct described_command *description_of(const struct node *n, struct span name)
{
	for (size_t i = 0; n && n->clients && i < n->clients->described_count; i++)
		if (span_is(name, n->clients->described[i].name))
			return &n->clients->described[i];
	return NULL;
}

struct command_traits command_traits_of(const struct node *n, struct span name)
{
	const struct described_command *described = description_of(n, name);

	if (described)
		return described->traits;
	if (is_in(write_commands, name))
		return (struct command_traits){.writes = true,
					       .proves_pause = !is_in(blocking_commands, name)};
	return (struct command_traits){.proves_pause = is_in(replicated_commands, name)};
}

static bool is_valid_name(struct span name)
{
	for (size_t i = 0; i < name.len; i++)
		if (name.at[i] <= ' ' || name.at[i] > '~')
			return false;
	return name.len > 0 && name.len < COMMAND_NAME_BYTES;
}

bool command_is_unlisted(struct span name)
{
	return is_valid_name(name) && !is_in(other_commands, name) &&
	       !is_in(write_commands, name) && !is_in(replicated_commands, name);
}

size_t command_traits_room(const struct node *n)
{
	return DESCRIBED_COMMANDS_MAX - (n->clients ? n->clients->described_count : 0);
}

bool command_needs_description(const struct node *n, struct span name)
{
	return !description_of(n, name) && command_is_unlisted(name);
}

void apply_command_info(struct model *m, const struct observation *obs, struct node *n)
{
	const char *arg = obs->arg ? obs->arg : "";
	const struct span name = {arg, strlen(arg)};

	(void)m;
	if (!command_needs_description(n, name) || command_traits_room(n) == 0)
		return;
	struct clients *c = clients_obtain(n);
	struct described_command *described = &c->described[c->described_count++];

	text_format(described->name, sizeof(described->name), "%s", arg);
	described->traits = *obs->u.command_traits;
	/* The last CLIENT LIST was judged without this reply, so the next one is due. */
	if (described->traits.proves_pause)
		n->denials.waiting = n->denials.clients_ms = 0;
}
