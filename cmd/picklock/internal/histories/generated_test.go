package histories_test

import (
	"flag"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/histories"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

var firstSeed = flag.Uint64("first-seed", 0, "the seed of the first generated history")

// generated is a history, with the flags of each model that applies to it.
type generated struct {
	*world
	style
	models  []string
	answers string // the flags that say how to read it
}

// generate plays a broken server for an odd seed.
func generate(seed uint64) generated {
	random := rand.New(rand.NewPCG(seed, 1))
	oneIn := func(n int) bool { return random.IntN(n) == 0 }
	oneOf := func(words ...string) string { return words[random.IntN(len(words))] }
	load := workload{
		clients: 2 + random.IntN(3), locks: 1 + random.IntN(2), rounds: 3 + random.IntN(3), broken: seed%2 == 1,
		expires: !oneIn(4), lazyExpiry: oneIn(4), blocking: oneIn(2), renewals: !oneIn(3), reentry: oneIn(3),
		errors: oneIn(2), unknowns: oneIn(2), threads: oneIn(4), nested: oneIn(3), firstToken: random.Int64N(2),
	}
	load.ownLeases = load.expires && oneIn(3)
	s := style{
		edn: oneIn(2), names: oneOf("key", "key", "pair", "map", "value", "reply"),
		tokens: oneOf("none", "field", "map", "value"), leases: oneOf("call", "reply", "both"),
		renew: oneOf("renew", "extend", "keep-alive"), owners: load.threads || oneIn(4), renumbers: oneIn(2),
		keylessRenewal: !load.ownLeases && oneIn(4), refusesByFalse: oneIn(3),
	}
	if load.locks == 1 {
		s.names = oneOf("none", "receipt", s.names)
	}
	if s.tokens == "value" && (s.names == "reply" || s.names == "receipt") {
		s.tokens = "map"
	}
	load.session = s.keylessRenewal
	g := generated{world: play(load, random), style: s}
	for load.broken && !g.doubleGrantIsCertain(rules{}) {
		g.world = play(load, random)
	}
	g.models, g.answers = g.applicableModels(), g.readingFlags()
	return g
}

func (g generated) applicableModels() (models []string) {
	add := func(applies bool, flags string) {
		if applies {
			models = append(models, flags)
		}
	}
	guarantees, fenced := "", g.tokens != "none"
	if g.reentry {
		guarantees += " --guarantee reentrant"
	}
	if fenced {
		guarantees += " --guarantee fenced"
	}
	// A reentrant model does not let the lock refuse its own holder.
	reentrant := g.reentry || !g.refusedHolder
	add(g.expires, "--lease 2s"+guarantees)
	add(g.expires && reentrant, "--lease 2s --model lease")
	add(g.expires && reentrant && !g.lazyExpiry, "--lease 2s --model timed-lease")
	add(!g.expires && (!g.broken || g.doubleGrantIsCertain(rules{unknownLease: true})), guarantees)
	add(!g.expires && reentrant, "--model reentrant")
	add(!g.expires && reentrant && fenced, "--model reentrant-fenced")
	add(!g.expires && !g.reentry, "--model owner")
	add(!g.expires && !g.reentry, "--model semaphore:1")
	add(!g.expires && !g.reentry && fenced, "--model fenced")
	add(!g.expires && !g.reentry && (!g.broken || g.doubleGrantIsCertain(rules{anyoneReleases: true})), "--model mutex")
	return models
}

func (g generated) readingFlags() string {
	flags := " --client process"
	if g.owners {
		flags = " --client owner"
	} else if g.renumbers {
		flags = " --client worker"
	}
	if g.session {
		flags += " --renewal session"
	} else {
		flags += " --renewal own"
	}
	if g.names == "value" || g.names == "reply" {
		flags += " --value lock"
	} else {
		flags += " --value ignore"
	}
	if g.tokens == "value" {
		flags += " --value token"
	}
	return flags
}

// check runs the command on a file's text.
func check(file, flags string) (code int, output string) {
	var out strings.Builder
	cmd := histories.NewCheck()
	cmd.SilenceUsage = true
	cmd.SetArgs(strings.Fields("- " + flags))
	cmd.SetIn(strings.NewReader(file))
	cmd.SetOut(&out)
	cmd.SetErr(io.Discard)
	message, code := cli.Outcome(cmd.Execute())
	return code, out.String() + message
}

// TestGeneratedHistories checks each history as a newcomer would, and again with the flags that say how to read it if
// that gives no verdict.
func TestGeneratedHistories(t *testing.T) {
	count := uint64(100)
	if long.IsRelease() {
		count = 10_000
	}
	checks, atFirst, atLast := 0, map[int]int{}, map[int]int{}
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		g := generate(seed)
		file, want := g.record(g.world), cli.ExitExpected
		if g.broken {
			want = cli.ExitViolation
		}
		for _, flags := range g.models {
			code, output := check(file, flags)
			checks++
			atFirst[code]++
			if code == cli.ExitUnknown || code == cli.ExitUsage {
				flags += g.answers
				code, output = check(file, flags)
			}
			atLast[code]++
			if code != want && code != cli.ExitUnknown && !strings.Contains(output, "the verdict depends on that") {
				t.Fatalf("seed %d with %s: exit code %d, want %d\n%s\n%s", seed, flags, code, want, output, file)
			}
		}
	}
	t.Logf("%d checks; by exit code %v, and with the flags of the reading %v", checks, atFirst, atLast)
	if undecided := atLast[cli.ExitUnknown] + atLast[cli.ExitUsage]; undecided > checks/10 {
		t.Errorf("%d of %d checks have no verdict, want at most a tenth", undecided, checks)
	}
}
