package redis

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// grammar expands the templates of a file. "NAME = a | b" defines <NAME>; any other line is an alternative of <>.
type grammar map[string][]string

func readGrammar(t *testing.T, path string) grammar {
	g := grammar{}
	for line := range strings.Lines(readFile(t, path)) {
		if m := regexp.MustCompile(`^([A-Z]+) = (.*)`).FindStringSubmatch(line); m != nil {
			g[m[1]] = append(g[m[1]], strings.Split(m[2], " | ")...)
		} else if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			g[""] = append(g[""], line)
		}
	}
	return g
}

var (
	reference = regexp.MustCompile(`<[A-Z]*>`)
	choice    = regexp.MustCompile(`\[[^]]*\]|\{[^}]*\}`)
)

// expand replaces references. Beyond a depth it takes the first alternatives, which do not recurse.
func (g grammar) expand(random generator, text string, depth int) string {
	return reference.ReplaceAllStringFunc(text, func(name string) string {
		all := g[strings.Trim(name, "<>")]
		return g.expand(random, either(depth > 4 && strings.Contains(all[0], "<"), all[0], random.pick(all...)), depth+1)
	})
}

// request draws a request, in which {a|b} is a choice and [a|b] an optional one.
func (g grammar) request(random generator) []string {
	words, _ := splitWords(choice.ReplaceAllStringFunc(g.expand(random, "<>", 0), func(group string) string {
		return either(group[0] == '[' && random.IntN(2) == 0, "", random.pick(strings.Split(group[1:len(group)-1], "|")...))
	}))
	return words
}

// comparableReply hides the documented differences of a reply: the wording of errors and the order of unordered data.
func comparableReply(args []string, reply string) string {
	if strings.HasPrefix(reply, "-") {
		return "-"
	}
	if slices.Contains(strings.Fields(`KEYS SCAN SMEMBERS SSCAN HGETALL HKEYS HVALS HSCAN ZSCAN SPOP SDIFF SINTER SUNION
		SRANDMEMBER HRANDFIELD ZRANDMEMBER`), args[0]) {
		return strings.Join(slices.Sorted(strings.SplitSeq(reply, "\r\n")), " ")
	}
	return reply
}

// dumpScript shows the keys of a request with their values and deadlines.
const dumpScript = `
local out = {}
for _, k in ipairs(KEYS) do
	local kind, v = redis.call('type', k).ok, false
	if kind == 'string' then v = redis.call('get', k) if v:find('^HYLL') then v = redis.call('pfcount', k) end
	elseif kind == 'list' then v = redis.call('lrange', k, 0, -1)
	elseif kind == 'set' then v = redis.call('smembers', k) table.sort(v)
	elseif kind == 'zset' then v = redis.call('zrange', k, 0, -1, 'withscores')
	elseif kind == 'stream' then v = {redis.call('xrange', k, '-', '+'), {unpack(redis.pcall('xpending', k, 'g'))}}
	elseif kind == 'hash' then
		v = {redis.call('hmget', k, 'f', 'g'), {unpack(redis.pcall('httl', k, 'fields', 2, 'f', 'g'))}}
	end
	out[#out + 1] = {kind, redis.call('ttl', k), v}
end
return out`

const listener = 900

// observe sends a request and returns its reply, the state of its keys and the keyspace notifications.
func observe(on target, args []string) string {
	on.send(1, args)
	seen := comparableReply(args, on.receive(1))
	var keys []string
	if cmd, _ := lookup(args); cmd.arityFits(len(args)) {
		keys = keysOf(cmd, args)
	}
	on.send(2, append([]string{"EVAL", dumpScript, fmt.Sprint(len(keys))}, keys...))
	seen += "\r\nstate\r\n" + on.receive(2) + "events"
	for on.send(listener, []string{"PING"}); ; {
		message := decode([]byte(on.receive(listener))).([]any)
		if message[0] == "pong" {
			return seen
		}
		seen += fmt.Sprint(" ", strings.TrimPrefix(message[2].(string), "__keyevent@0__:"), ":", message[3])
	}
}

// TestRealRandom compares the effects of random requests, with every second seed in RESP3.
func TestRealRandom(t *testing.T) {
	g := readGrammar(t, "testdata/requests.txt")
	for _, p := range programs(t) {
		theirs := startProgram(t, p.path)
		for seed := range uint64(40) {
			ours := newSimulated(config{now: time.Now, version: p.version, onUnsupported: func(f string) { t.Error(f) }})
			for _, on := range []target{ours, theirs} {
				runScript(t, on, fmt.Sprintf("FLUSHALL\nHELLO %d\nCONFIG SET notify-keyspace-events ''\n%s\n"+
					"CONFIG SET notify-keyspace-events EA\n@%d PSUBSCRIBE *", 2+seed%2, strings.Join(g["SETUP"], "\n"), listener))
			}
			random := newGenerator(seed)
			for range 200 {
				args := g.request(random)
				if our, their := observe(ours, args), observe(theirs, args); !withinASecond(our, their) {
					t.Errorf("%s, seed %d: %q\nours   %q\ntheirs %q", p.version, seed, args, our, their)
					break
				}
			}
		}
	}
}

// TestRealRandomLua compares the results of random programs.
func TestRealRandomLua(t *testing.T) {
	g := readGrammar(t, "testdata/programs.txt")
	for i, p := range programs(t) {
		ours, theirs := newSimulated(config{now: time.Now, version: p.version}), startProgram(t, p.path)
		const count = 2000
		failing, random := 0, newGenerator(uint64(i))
		for range count {
			source := g.expand(random, "<>", 0)
			our, their := ask(ours, "EVAL", source, "0"), ask(theirs, "EVAL", source, "0")
			_, ourError := our.(ReplyError)
			if _, theirError := their.(ReplyError); ourError && theirError {
				failing++
			} else if fmt.Sprintf("%#v", our) != fmt.Sprintf("%#v", their) {
				t.Errorf("%s: %s\nours   %q\ntheirs %q", p.version, source, our, their)
			}
		}
		if failing > count/3 {
			t.Errorf("%d of %d programs end with an error, and so compare little", failing, count)
		}
	}
}

// TestMalformedRequests damages random requests. Each must get exactly one reply, and a dump must recreate the data.
func TestMalformedRequests(t *testing.T) {
	g := readGrammar(t, "testdata/requests.txt")
	for seed := range uint64(60) {
		b, copied, random := newBench(t, config{}), newBench(t, config{}), newGenerator(seed)
		for _, line := range append(g["SETUP"], "CONFIG SET notify-keyspace-events KEA") {
			b.do(line)
		}
		b.conn.executing = true // so that nothing blocks
		for range 300 {
			args := g.request(random)
			if i := 1 + random.IntN(len(args)); i < len(args) && random.IntN(2) == 0 {
				args[i] = random.pick("", "-1", "0", "x", "9223372036854775807", "FIELDS", "STREAMS")
			} else {
				args = args[:i]
			}
			func() {
				defer func() {
					if cause := recover(); cause != nil {
						t.Fatalf("%q: %v", args, cause)
					}
				}()
				_, raw, _ := b.conn.Command(args)
				if _, rest, err := decodeReply(raw); err != nil || len(rest) > 0 {
					t.Errorf("%q: %q", args, raw)
				}
			}()
		}
		copied.server.restore(b.server.dump())
		deliveries := regexp.MustCompile(`(?s)\*12\r\n\$6\r\nXCLAIM.*?JUSTID\r\n`) // those of deleted entries are lost
		got, want := deliveries.ReplaceAll(copied.server.dump(), nil), deliveries.ReplaceAll(b.server.dump(), nil)
		if string(got) != string(want) {
			t.Fatalf("seed %d: restored\n%q\nfrom\n%q", seed, got, want)
		}
	}
}
