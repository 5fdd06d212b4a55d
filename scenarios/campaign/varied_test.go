package campaign

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// editedFile is a scenario whose parts a test edits as text, as a user would.
type editedFile struct {
	parts     map[string]string // by the quantity that varies them
	faults    []string
	ownFaults bool // they are the lock's, and not the scenario's
}

func (f editedFile) text() string {
	faults := `["` + strings.Join(f.faults, `", "`) + `"]`
	shared, own := faults, ""
	if f.ownFaults {
		shared, own = "[]", ", faults: "+faults
	}
	p := f.parts
	return fmt.Sprintf(`name: edited
servers: %s
lock: {lease: %s}
clients: %s
network: %s
program:
  c2: [wait %[5]s, lock, work %[6]s, unlock, repeat 2]
  others: [wait %[5]s, lock for 3 leases, work %[6]s, unlock]
faults: %s
until: 8 leases
implementations:
  redis/redlock: {knobs: {retry: %s}%s}
`, p["servers"], p["lease"], p["clients"], p["latency"], p["think"], p["work"], shared, p["retry"], own)
}

var settingValues = map[string][]string{
	"servers": {"3", "4", "5", "7"}, "lease": {"200ms", "0.3s", "400 ms"}, "clients": {"2", "3", "4"},
	"latency": {"1ms", "1..3ms", "0.01 leases"}, "think": {"0s", "0ms..20ms", "0.1..0.2 leases"},
	"work": {"20ms", "10ms..50ms", "0.5 leases", "1.5 leases"}, "retry": {"20ms", "0.2 leases"},
}

// faultSpelling is a fault with ? for its number, and with LINK, NODE and WHEN to be drawn.
type faultSpelling struct {
	text, short string
	values      []string
}

var (
	lengths = []string{"50ms", "0.3s", "1.5 leases", "20ms..80ms", "0.1..0.9 leases"}

	faultSpellings = []faultSpelling{
		{"pause NODE for ? WHEN", "pause NODE", lengths},
		{"clock NODE offset +?", "skew NODE", lengths},
		{"clock NODE drift +?", "drift NODE", []string{"200ppm", "30%", "0.5%", "10..20%", "100..900ppm"}},
		{"clock NODE step +? WHEN", "", lengths},
		{"clock NODE step -1s at ?", "", lengths},
		{"cut LINK for ? silent WHEN", "", lengths},
		{"slow LINK by ? for 1 lease WHEN", "", lengths},
		{"drop ? of LINK", "", []string{"5%", "0.5%", "1..9%"}},
		{"drop ?", "loss", []string{"5%", "0.5%"}},
		{"maybe ?/4 down NODE for 1 lease WHEN", "", []string{"1", "2", "4"}},
	}
)

// variedCase is a file, the quantities that are varied in it, and the file that has their values.
type variedCase struct {
	before, after editedFile
	vary          []string
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func drawVariedCase(r *rand.Rand) variedCase {
	own := r.IntN(4) == 0
	c := variedCase{
		before: editedFile{map[string]string{}, nil, own}, after: editedFile{map[string]string{}, nil, own},
	}
	for _, name := range []string{"servers", "lease", "clients", "latency", "think", "work", "retry"} {
		value := pick(r, settingValues[name]...)
		c.before.parts[name], c.after.parts[name] = value, value
		if r.IntN(4) == 0 {
			c.after.parts[name] = pick(r, settingValues[name]...)
			c.vary = append(c.vary, name+"="+c.after.parts[name])
		}
	}
	const bystander = "maybe 1/3 oom server for 0.1 leases at 1..2 leases"
	c.drawFault(r)
	c.before.faults = slices.Insert(c.before.faults, 0, bystander)
	c.after.faults = slices.Insert(c.after.faults, 0, bystander)
	r.Shuffle(len(c.vary), func(i, j int) { c.vary[i], c.vary[j] = c.vary[j], c.vary[i] })
	return c
}

// drawFault gives the file a fault, and mostly varies it under another spelling.
func (c *variedCase) drawFault(r *rand.Rand) {
	form, node := pick(r, faultSpellings...), pick(r, "c1", "redis2", "server", "minority")
	peer, odds := pick(r, "redis1", "server", "minority"), pick(r, "", "", "maybe 1/2 ", "maybe 2/3 ")
	if strings.HasPrefix(form.text, "maybe") || form.short == "loss" {
		odds = ""
	}
	lease, _ := time.ParseDuration(strings.ReplaceAll(c.after.parts["lease"], " ", ""))
	when := pick(r,
		[]string{"at 100ms", "at 0.1s", "AT 100 ms"}, []string{"at 10..90ms", "at 10ms .. 90ms"},
		[]string{"at 0.5 leases", fmt.Sprint("at ", lease/2)},
		[]string{"after acquire of c1 or at 1s", "at 1s or after request #1 of acquire #1 of c1"})
	spell := func(text, when string) string {
		return strings.NewReplacer("NODE", node, "LINK", pick(r, "c1-"+peer, peer+"-c1"), "WHEN", when).Replace(text)
	}
	stated := odds + spell(form.text, when[0])
	with := func(fault, value string) []string { return []string{strings.Replace(fault, "?", value, 1)} }
	old := pick(r, form.values...)
	if strings.Contains(old, "%") && strings.Contains(stated, "drift") {
		old = "7000ppm"
	}
	c.before.faults, c.after.faults = with(stated, old), with(stated, old)
	if len(c.vary) > 0 && r.IntN(4) == 0 {
		return
	}
	value, name := pick(r, form.values...), odds+spell(form.text, pick(r, when...))
	c.after.faults = with(name, value)
	switch choice := r.IntN(6); {
	case choice == 0: // the file lacks it
		c.before.faults = nil
	case choice == 1 && strings.Contains(name, "for ?"):
		value, c.after.faults = "0s", nil
	case choice < 4 && form.short != "":
		name, c.after.faults = spell(form.short, ""), with(stated, value)
	}
	c.vary = append(c.vary, name+"="+value)
}

// scenarios returns what a worker of the sweep reads, and what a run of the edited file does.
func (c variedCase) scenarios() (varied, edited *scenarios.Scenario, err error) {
	const lock = "redis/redlock"
	s, err := scenarios.Parse("edited.yaml", []byte(c.before.text()))
	if err != nil {
		return nil, nil, err
	}
	sweep := &Sweep{Entrants: entrants(s, lock), GateView: true}
	for _, text := range c.vary {
		values, err := scenarios.ParseVariations(text)
		if err != nil {
			return nil, nil, err
		}
		sweep.Variations = append(sweep.Variations, values)
	}
	cells, err := sweep.plan()
	if err != nil {
		return nil, nil, err
	}
	varied, err = scenarios.Parse("edited.yaml", []byte(cells[0].task.Scenario))
	if err != nil {
		return nil, nil, err
	}
	edited, err = scenarios.Parse("edited.yaml", []byte(c.after.text()))
	if err != nil {
		return nil, nil, err
	}
	return varied.Alone(lock), edited.Alone(lock), nil
}

func TestVariedValueEqualsEditedFile(t *testing.T) {
	long.ForChange(t)
	const cases, runEvery = 400, 10
	for seed := range uint64(cases) {
		c := drawVariedCase(rand.New(rand.NewPCG(seed, 0)))
		varied, edited, err := c.scenarios()
		switch {
		case err != nil:
			t.Errorf("seed %d, %q: %v", seed, c.vary, err)
		case string(varied.YAML()) != string(edited.YAML()):
			t.Errorf("seed %d, %q in\n%s\ngives\n%s\nwant\n%s", seed, c.vary, c.before.text(), varied.YAML(), edited.YAML())
		case seed%runEvery == 0 && hashOfRun(t, varied, seed) != hashOfRun(t, edited, seed):
			t.Errorf("seed %d, %q: the runs differ", seed, c.vary)
		}
	}
}

func hashOfRun(t *testing.T, s *scenarios.Scenario, seed uint64) string {
	t.Helper()
	outcome, err := runner.Finish(t, runner.Setup{Scenario: s, Implementation: "redis/redlock", Seed: seed + 1})
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(outcome.Hash)
}
