package redis

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestUnsupportedIsReported(t *testing.T) {
	for _, test := range []struct{ version, request, want string }{
		{"", "GEOADD k 1 2 a", "the command GEOADD"},
		{"", "COPY a b DB 1", "the option DB of COPY"},
		{"", "INFO errorstats", `the section "errorstats" of INFO`},
		{"", "SETBIT k 4000000000 1", "strings above 64 MiB"},
		{"", "SRANDMEMBER k -9000000000", "a sample of more than 1,048,576 members"},
		{"", "CLIENT UNBLOCK 1", "the command CLIENT UNBLOCK"},
		{"", "JSON.SET k $ 1", "the command JSON.SET"},
		{"", `EVAL "redis.pcall('sort', 'k') return 1" 0`, "the command SORT"},
		{"", `EVAL "pcall(cjson.new) return 1" 0`, "the Lua function cjson.new"},
		{"", `EVAL "pcall(redis.setresp, 3) return 1" 0`, "redis.setresp(3)"},
		{"", "CLIENT TRACKING ON REDIRECT 1", "the option REDIRECT of CLIENT TRACKING"},
		{"", "CONFIG GET dir", `CONFIG GET "dir"`},
		{"", "CONFIG GET max*", `CONFIG GET "max*"`},
		{"", "XADD k KEEPREF * f v", "the option KEEPREF of XADD"},
		{"", "XTRIM k MAXLEN 1 ACKED", "the option ACKED of XTRIM"},
		{"", "ZUNIONSTORE k 1 z AGGREGATE COUNT", "the option COUNT of ZUNIONSTORE"},
		{"redis 7.4", "HSCAN k 0 NOVALUES", "the option NOVALUES of HSCAN"},
		{"redis 8.4", "MSETEX 1 k v", "the command MSETEX"},
		{"", "EXEC IFEQ k v", "the option IFEQ of EXEC"},
		{"valkey 9.2", "EXEC IFEQ k v", "the option IFEQ of EXEC"},
		{"valkey 9.2", "SET k v IFNE w", "this form of SET, which Valkey 9.2 may have and 9.1 lacks"},
		{"valkey 9.2", "DELEX k IFEQ v", "the command DELEX, which Valkey 9.2 may have and 9.1 lacks"},
		{"redis 8.10", "EXPIRE k 1 IFEQ v", "this form of EXPIRE, which Redis 8.10 may have and 8.8 lacks"},
		{
			"redis 8.12", `EVAL "redis.pcall('get', 'k', 'x') return 1" 0`,
			"this form of GET, which Redis 8.12 may have and 8.8 lacks",
		},
		// The real server answers these in the same way.
		{"valkey 9.1", "EXEC IFEQ k v", ""},
		{"valkey 9.1", "SET k v IFNE w", ""},
		{"valkey 9.2", "SET k v EX 0", ""},
		{"valkey 9.2", "CLIENT MAINT_NOTIFICATIONS ON", ""},
		{"redis 7.2", "HSCAN k 0 NOVALUES", ""},
		{"redis 8.2", "MSETEX 1 k v", ""},
		{"", "XADD k * KEEPREF v", ""},
		{"", "CLIENT MAINT_NOTIFICATIONS ON", ""},
		{"", "CLUSTER LINKS", ""},
		{"", "CONFIG GET cluster-require-full-coverage", ""},
	} {
		got := ""
		newBench(t, config{version: mustParse(t, test.version), onUnsupported: func(f string) { got += f }}).do(test.request)
		if got != test.want {
			t.Errorf("%s %s: reported %q, want %q", test.version, test.request, got, test.want)
		}
	}
}

// TestChanged covers the writes whose replies do not show whether they have changed anything.
func TestChanged(t *testing.T) {
	got := ""
	b := newBench(t, config{onCommand: func(e Executed) { got += either(e.Changed(), "+", "-") }})
	for _, line := range []string{
		"SET k a NX GET", "SET k b NX GET", "GETSET n 1", "DELEX k IFEQ b", "HSETEX h FNX FIELDS 1 f v",
		"HPEXPIRE h 50 FIELDS 1 g", "HPEXPIRE h 50 FIELDS 1 f", "FUNCTION FLUSH",
	} {
		b.do(line)
	}
	if got != "+-+-+-+-" {
		t.Errorf("got %s, want + and - in turn", got)
	}
}

func TestReplicaGetsFieldsStreamsAndFunctions(t *testing.T) {
	p := newSimulatedPair(time.Now, time.Now)
	runScript(t, p, `HSETEX h EX 100 FIELDS 1 f v
		XGROUP CREATE t g 0 MKSTREAM
		XADD t * f v
		XREADGROUP GROUP g c STREAMS t >
		FUNCTION LOAD "#!lua name=l\nredis.register_function('f', function() end)"`)
	got, want := string(p.replica.(*simulated).server.dump()), string(p.primary.(*simulated).server.dump())
	for _, command := range []string{"HPEXPIREAT", "XCLAIM", "FUNCTION"} {
		if got != want || !strings.Contains(got, command) {
			t.Fatalf("%s: the replica has\n%q\nand the primary\n%q", command, got, want)
		}
	}
}

func TestWritesThatKeepTheDeadlineOfAField(t *testing.T) {
	for write, keeps := range map[string]bool{
		"HSETEX h KEEPTTL FIELDS 1 f 2": true, "HINCRBYFLOAT h f 1": true, "HINCRBY h f 1": true,
		"HSETEX h FIELDS 1 f 2": false, "HSET h f 2": false,
	} {
		p := newSimulatedPair(time.Now, time.Now)
		runScript(t, p, "HSETEX h EX 100 FIELDS 1 f 1\n"+write)
		if state := string(p.primary.(*simulated).server.dump()); strings.Contains(state, "HPEXPIREAT") != keeps {
			t.Errorf("%s: want a deadline: %t; the server has %q", write, keeps, state)
		}
	}
}

// TestManual generates the lists at the end of docs/reference/simulated-servers.md.
func TestManual(t *testing.T) {
	const path = "../../docs/reference/simulated-servers.md"
	const marker = "<!-- Generated from here on: go test ./sim/redis -run Manual -rewrite -->\n"
	since := func(redis, valkey int) string {
		return strings.ReplaceAll(fmt.Sprintf("%d.%d | %d.%d", redis/100, redis%100, valkey/100, valkey%100), "99.99", "no")
	}
	code := func(names []string) string { return "`" + strings.Join(names, "`, `") + "`" }
	supported := map[string][]string{}
	for _, s := range catalogue {
		if cmd := cmp.Or(commands[s.name], subcommands[s.name]); cmd != nil && cmd.run != nil {
			key := since(s.redis, s.valkey)
			supported[key] = append(supported[key], title(s.name))
		}
	}
	text, _, _ := strings.Cut(readFile(t, path), marker)
	text += marker + "\n### Supported commands\n\n| Since Redis | Since Valkey | Commands |\n| --- | --- | --- |\n"
	for _, key := range sortedKeys(supported) {
		text += fmt.Sprintf("| %s | %s |\n", key, code(supported[key]))
	}
	text += "\n### Supported settings\n\n`CONFIG GET` answers for " + code(sortedKeys(settings)) + ".\n"
	text += "\n### Unsupported Redis options\n\n" +
		"| Since Redis | Since Valkey | Commands | Options |\n| --- | --- | --- | --- |\n"
	for _, m := range missingOptions {
		text += fmt.Sprintf("| %s | %s | %s |\n", since(m.redis, m.valkey), title(code(strings.Fields(m.commands))),
			code(strings.Fields(m.options)))
	}
	golden(t, path, text+"\n### Unsupported Lua functions\n\n"+code(missingLua)+"\n")
}
