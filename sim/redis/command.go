package redis

import (
	"strconv"
	"strings"

	"github.com/alicebob/miniredis/v2"
)

// Flags of a command, as COMMAND of Redis 7.0.15 reports them.
const (
	flagWrite     = 1 << iota // may change the data
	flagReadOnly              // reads the data and never changes it
	flagNoScript              // refused inside a script
	flagBlocks                // refused inside a script before Redis 7.2
	flagContainer             // has subcommands
)

// handler executes a command and appends exactly one reply to c.out. The arguments include the command's name.
type handler func(c *conn, args []string)

// command is what every request is looked up as. It is never changed after start-up.
type command struct {
	name  string // lower case; subcommands are written container|subcommand
	arity int    // number of words, name included; negative for a minimum
	flags int
	run   handler // nil for a container, such as SCRIPT
	spec  spec
}

func (cmd *command) is(flag int) bool { return cmd.flags&flag != 0 }

func (cmd *command) runsScript() bool {
	return strings.HasPrefix(cmd.name, "eval") || strings.HasPrefix(cmd.name, "fcall")
}

// arityFits reports whether a request of n words can be this command.
func (cmd *command) arityFits(n int) bool { return n == cmd.arity || cmd.arity < 0 && n >= -cmd.arity }

// table has the commands that this server answers, each with its arity.
var table = []struct {
	names string
	flags int
	run   handler
}{
	{`append 3 getdel 2 getset 3 hsetnx 4 linsert 5 lmpop -4 lpush -3
		lpushx -3 lset 4 ltrim 4 persist 2 rename 3 renamenx 3 rpush -3 rpushx -3
		hdel -3 hmset -4 hset -4 lrem 4 sadd -3 srem -3 zmpop -4 zrem -3 zremrangebyrank 4
		zremrangebylex 4 zremrangebyscore 4`, flagWrite, delegate},
	{`dbsize 1 hexists 3 hget 3 hgetall 2 hkeys 2 hlen 2 hmget -3 hstrlen 3 hvals 2
		keys 2 lindex 3 llen 2 lpos -3 lrange 4 mget -2 scard 2 sismember 3 smembers 2 smismember -3
		strlen 2 type 2 zcard 2 zcount 4 zlexcount 4 zmscore -3 zrangebylex -4 zrevrangebylex -4
		zrange -4 zrangebyscore -4 zrevrange -4 zrevrangebyscore -4 zscore 3`, flagReadOnly, delegate},
	{"command -1", flagContainer, commandInfo},
	{"command|info -2", 0, commandInfo},
	{"command|count 2", 0, commandCount},
	{"command|docs -2", 0, commandDocs},
	{"command|getkeys -3", 0, commandGetKeys},

	{"get 2", flagReadOnly, get},
	{"getrange 4 substr 4", flagReadOnly, getrange},
	{"setrange 4", flagWrite, setrange},
	{"set -3", flagWrite, set},
	{"setex 4", flagWrite, setWithExpiry("EX")},
	{"psetex 4", flagWrite, setWithExpiry("PX")},
	{"setnx 3", flagWrite, setnx},
	{"mset -3 msetnx -3", flagWrite, mset},
	{"getex -2", flagWrite, getex},
	{"incr 2 incrby 3", flagWrite, increment(1)},
	{"decr 2 decrby 3", flagWrite, increment(-1)},
	{"incrbyfloat 3", flagWrite, parsed(1, incrbyfloat)},

	{"getbit 3", flagReadOnly, parsed(2, getbit)},
	{"setbit 4", flagWrite, parsed(2, setbit)},
	{"bitcount -2", flagReadOnly, parsed(2, bitcount)},
	{"bitpos -3", flagReadOnly, parsed(2, bitpos)},
	{"bitop -4", flagWrite, parsed(3, bitop)},
	{"bitfield -2", flagWrite, parsed(2, bitfield)},
	{"bitfield_ro -2", flagReadOnly, parsed(2, bitfield)},
	{"pfadd -2", flagWrite, parsed(2, pfadd)},
	{"pfcount -2", flagReadOnly, parsed(1, pfcount)},
	{"pfmerge -2", flagWrite, parsed(1, pfmerge)},

	{"del -2 unlink -2", flagWrite, forEachKey((*miniredis.RedisDB).Del)},
	{"copy -3", flagWrite, parsed(1, copyKey)},
	{"delex -2", flagWrite, delex},
	{"delifeq 3", flagWrite, delifeq},
	{"digest 2", flagReadOnly, digest},
	{"exists -2 touch -2", flagReadOnly, forEachKey((*miniredis.RedisDB).Exists)},
	{"expire -3", flagWrite, expire("EX")},
	{"expireat -3", flagWrite, expire("EXAT")},
	{"pexpire -3", flagWrite, expire("PX")},
	{"pexpireat -3", flagWrite, expire("PXAT")},
	{"ttl 2", flagReadOnly, timeLeft("EX")},
	{"expiretime 2", flagReadOnly, timeLeft("EXAT")},
	{"pttl 2", flagReadOnly, timeLeft("PX")},
	{"pexpiretime 2", flagReadOnly, timeLeft("PXAT")},
	{"select 2", 0, selectDB},
	{"flushall -1 flushdb -1", flagWrite, flush},

	{"hexpire -6", flagWrite, hexpire("EX")},
	{"hexpireat -6", flagWrite, hexpire("EXAT")},
	{"hpexpire -6", flagWrite, hexpire("PX")},
	{"hpexpireat -6", flagWrite, hexpire("PXAT")},
	{"httl -5", flagReadOnly, httl("EX")},
	{"hexpiretime -5", flagReadOnly, httl("EXAT")},
	{"hpttl -5", flagReadOnly, httl("PX")},
	{"hpexpiretime -5", flagReadOnly, httl("PXAT")},
	{"hpersist -5", flagWrite, hpersist},
	{"hgetdel -5", flagWrite, hgetdel},
	{"hgetex -5", flagWrite, hgetex},
	{"hsetex -6", flagWrite, hsetex},
	{"lmove 5", flagWrite, lmove},
	{"rpoplpush 3", flagWrite, rpoplpush},
	{"smove 4", flagWrite, smove},
	{"zrank -3 zrevrank -3", flagReadOnly, zrank},
	{"hincrby 4", flagWrite, hincrby},
	{"hincrbyfloat 4", flagWrite, parsed(1, hincrbyfloat)},
	{"lpop -2 rpop -2", flagWrite, pop},
	{"spop -2", flagWrite, spop},
	{"zadd -4", flagWrite, zadd},
	{"zincrby 4", flagWrite, zincrby},
	{"zpopmax -2 zpopmin -2", flagWrite, zpop},
	{"scan -2 hscan -3 sscan -3 zscan -3", flagReadOnly, scan},

	{"sdiff -2", flagReadOnly, listedSet(byStore("SDIFFSTORE"))},
	{"sinter -2", flagReadOnly, listedSet(byStore("SINTERSTORE"))},
	{"sunion -2", flagReadOnly, listedSet(byStore("SUNIONSTORE"))},
	{"sdiffstore -3", flagWrite, stored(byStore("SDIFFSTORE"))},
	{"sinterstore -3", flagWrite, stored(byStore("SINTERSTORE"))},
	{"sunionstore -3", flagWrite, stored(byStore("SUNIONSTORE"))},
	{"zdiff -3", flagReadOnly, listedSorted(zdiff)},
	{"zinter -3", flagReadOnly, listedSorted(byStore("ZINTERSTORE"))},
	{"zunion -3", flagReadOnly, listedSorted(byStore("ZUNIONSTORE"))},
	{"zdiffstore -4", flagWrite, stored(zdiff)},
	{"zinterstore -4", flagWrite, stored(byStore("ZINTERSTORE"))},
	{"zunionstore -4", flagWrite, stored(byStore("ZUNIONSTORE"))},
	{"zrangestore -5", flagWrite, stored(zrangeInto)},
	{"sintercard -3 zintercard -3", flagReadOnly, parsed(1, intercard)},

	{"randomkey 1", flagReadOnly, randomkey},
	{"hrandfield -2", flagReadOnly, randomMembers("hash", "WITHVALUES")},
	{"srandmember -2", flagReadOnly, randomMembers("set", "")},
	{"zrandmember -2", flagReadOnly, randomMembers("zset", "WITHSCORES")},

	{"xadd -5", flagWrite, onStream(2, xadd)},
	{"xdel -3", flagWrite, onStream(2, xdel)},
	{"xtrim -4", flagWrite, onStream(2, xtrim)},
	{"xsetid -3", flagWrite, onStream(2, xsetid)},
	{"xlen 2", flagReadOnly, onStream(2, xlen)},
	{"xrange -4 xrevrange -4", flagReadOnly, onStream(2, xrange)},
	{"xread -4", flagReadOnly, onStream(1, xread)},
	{"xreadgroup -7", flagWrite, onStream(1, xread)},
	{"xack -4", flagWrite, onStream(2, xack)},
	{"xpending -3", flagReadOnly, onStream(2, xpending)},
	{"xclaim -6", flagWrite, onStream(2, xclaim)},
	{"xautoclaim -6", flagWrite, onStream(2, xautoclaim)},
	{"xgroup|create -5", flagWrite, onStream(2, xgroupCreate)},
	{"xgroup|destroy 4", flagWrite, onStream(2, xgroupDestroy)},
	{"xgroup|setid -5", flagWrite, onStream(2, xgroupSetID)},
	{"xgroup|createconsumer 5", flagWrite, onStream(2, xgroupCreateConsumer)},
	{"xgroup|delconsumer 5", flagWrite, onStream(2, xgroupDelConsumer)},
	{"xinfo|stream -3", flagReadOnly, onStream(2, xinfoStream)},
	{"xinfo|groups 3", flagReadOnly, onStream(2, xinfoGroups)},
	{"xinfo|consumers 4", flagReadOnly, onStream(2, xinfoConsumers)},

	{"blpop -3", flagBlocks | flagWrite, blockingPop("list", "LPOP")},
	{"brpop -3", flagBlocks | flagWrite, blockingPop("list", "RPOP")},
	{"bzpopmax -3", flagBlocks | flagWrite, blockingPop("zset", "ZPOPMAX")},
	{"bzpopmin -3", flagBlocks | flagWrite, blockingPop("zset", "ZPOPMIN")},
	{"blmove 6", flagBlocks | flagWrite, blmove},
	{"brpoplpush 4", flagBlocks | flagWrite, brpoplpush},
	{"blmpop -5", flagWrite, blockingMultiPop("list", "LMPOP")},
	{"bzmpop -5", flagWrite, blockingMultiPop("zset", "ZMPOP")},
	{"wait 3", flagBlocks, wait},
	{"waitaof 4", 0, waitAOF},
	{"psync -3", flagNoScript, psync},
	{"replconf -1", flagNoScript, replconf},
	{"sentinel -1", flagNoScript, sentinel},

	{"multi 1", flagNoScript, multi},
	{"exec 1", flagNoScript, exec},
	{"discard 1", flagNoScript, discard},
	{"watch -2", flagNoScript, watch},
	{"unwatch 1", flagNoScript, unwatch},

	{"eval -3", flagNoScript, eval((*conn).loadScript, false)},
	{"evalsha -3", flagNoScript, eval((*conn).findScript, false)},
	{"eval_ro -3", flagNoScript | flagReadOnly, eval((*conn).loadScript, true)},
	{"evalsha_ro -3", flagNoScript | flagReadOnly, eval((*conn).findScript, true)},
	{"fcall -3", flagNoScript, eval((*conn).findFunction, false)},
	{"fcall_ro -3", flagNoScript | flagReadOnly, eval((*conn).findFunction, true)},
	{"client -2 cluster -2 config -2 function -2 pubsub -2 script -2 xgroup -2 xinfo -2", flagContainer, nil},
	{"function|load -3", flagNoScript | flagWrite, functionLoad},
	{"function|delete 3", flagNoScript | flagWrite, functionDelete},
	{"function|flush -2", flagNoScript | flagWrite, functionFlush},
	{"function|list -2", flagNoScript, functionList},
	{"script|exists -3", flagNoScript, scriptExists},
	{"script|flush -2", flagNoScript, scriptFlush},
	{"script|kill 2 function|kill 2", flagNoScript, scriptKill},
	{"script|load 3", flagNoScript, scriptLoad},

	{"subscribe -2", flagNoScript, subscribe(channels)},
	{"psubscribe -2", flagNoScript, subscribe(patterns)},
	{"ssubscribe -2", flagNoScript, subscribe(shards)},
	{"unsubscribe -1", flagNoScript, unsubscribe(channels)},
	{"punsubscribe -1", flagNoScript, unsubscribe(patterns)},
	{"sunsubscribe -1", flagNoScript, unsubscribe(shards)},
	{"publish 3", 0, publish},
	{"spublish 3", 0, spublish},
	{"pubsub|channels -2", 0, listTopics(channels)},
	{"pubsub|shardchannels -2", 0, listTopics(shards)},
	{"pubsub|numsub -2", 0, countSubscribers(channels)},
	{"pubsub|shardnumsub -2", 0, countSubscribers(shards)},
	{"pubsub|numpat 2", 0, countPatterns},

	{"auth -2", flagNoScript, auth},
	{"hello -1", flagNoScript, hello},
	{"reset 1", flagNoScript, reset},
	{"quit 1", flagNoScript, quit},
	{"ping -1", 0, ping},
	{"echo 2", 0, echo},
	{"monitor 1", flagNoScript, monitor},
	{"client|id 2", flagNoScript, clientID},
	{"client|info 2", flagNoScript, clientInfo},
	{"client|list -2", flagNoScript, clientList},
	{"client|kill -3", flagNoScript, clientKill},
	{"client|getname 2", flagNoScript, clientGetName},
	{"client|setname 3", flagNoScript, clientSetName},
	{"client|tracking -3", flagNoScript, clientTracking},
	{"client|caching 3", flagNoScript, clientCaching},
	{"client|no-evict 3 client|no-touch 3 client|setinfo 4", flagNoScript, accept},
	{"config|get -3", flagNoScript, configGet},
	{"config|set -4", flagNoScript, configSet},
	{"cluster|slots 2", 0, inCluster(clusterSlots)},
	{"cluster|shards 2", 0, inCluster(clusterShards)},
	{"cluster|nodes 2", 0, inCluster(clusterNodes)},
	{"cluster|info 2", 0, inCluster(clusterInfo)},
	{"cluster|myid 2", 0, inCluster(clusterMyID)},
	{"cluster|keyslot 3", 0, inCluster(clusterKeySlot)},
	{"asking 1", 0, inCluster(asking)},
	{"readonly 1 readwrite 1", 0, readMode},
	{"info -1", 0, info},
	{"role 1", flagNoScript, role},
	{"time 1", 0, timeOfDay},
}

// commands maps names to commands, in upper and in lower case, and subcommands the names of those in containers.
var commands, subcommands = map[string]*command{}, map[string]*command{}

func init() {
	for _, row := range table {
		words := strings.Fields(row.names)
		for i := 0; i < len(words); i += 2 {
			arity, err := strconv.Atoi(words[i+1])
			if err != nil { // the table is a constant
				panic(err)
			}
			spec, _ := specOf(words[i])
			cmd := &command{words[i], arity, row.flags, row.run, spec}
			if strings.Contains(cmd.name, "|") {
				subcommands[cmd.name] = cmd
				continue
			}
			commands[cmd.name] = cmd
			commands[strings.ToUpper(cmd.name)] = cmd
		}
	}
}

// lookup finds the command that a request names. It returns nil and the refusal where there is none.
func lookup(args []string) (*command, string) {
	cmd := commands[args[0]]
	if cmd == nil {
		if cmd = commands[strings.ToLower(args[0])]; cmd == nil {
			return nil, unknownCommand(args)
		}
	}
	if !cmd.is(flagContainer) || len(args) < 2 {
		return cmd, ""
	}
	if sub := subcommands[cmd.name+"|"+strings.ToLower(args[1])]; sub != nil {
		return sub, ""
	}
	return nil, unknownSubcommand(args)
}

func unknownSubcommand(args []string) string {
	return "ERR unknown subcommand '" + clip(args[1], 128) + "'. Try " + strings.ToUpper(args[0]) + " HELP."
}

// unknownCommand words the refusal of a command that does not exist, with the first arguments as Redis shows them.
func unknownCommand(args []string) string {
	shown := ""
	for _, arg := range withoutCredentials(args)[1:] {
		if len(shown) < 128 {
			shown += "'" + clip(arg, 128-len(shown)) + "' "
		}
	}
	return "ERR unknown command '" + clip(args[0], 128) + "', with args beginning with: " + shown
}

// Lacks reports whether an error has the refusal of a command that does not exist here, from a script or outside.
// Some clients strip the code ERR. [Options].OnUnsupported also reports options, Lua functions and hidden errors.
func Lacks(text string) bool {
	return strings.Contains(text, "unknown command '") || strings.Contains(text, errScriptUnknown)
}

func errArity(name string) string {
	return "ERR wrong number of arguments for '" + strings.ToLower(name) + "' command"
}

func clip(s string, limit int) string { return s[:min(len(s), limit)] }
