package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/base/upgrade"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// key is a key of a scenario's file: what it says is read into a scenario and written from one.
type key struct {
	name string
	// read is also called where the file lacks the key, with a value that holds nothing.
	read func(s *Scenario, value document.Value) error
	// write returns the value as YAML. "" leaves the key out: the scenario is as it would be without.
	write func(s *Scenario) string
}

// keys are in the order in which they are written and read. What one says can rest on those before it.
var keys = unlessDrawn([]key{
	scalar("name", func(s *Scenario, text string) error {
		s.Name = text
		return checkName(text)
	}, func(s *Scenario) string { return s.Name }),
	scalar("about", func(s *Scenario, text string) error {
		s.About = strings.TrimSpace(text)
		return nil
	}, func(s *Scenario) string {
		if s.About == "" {
			return ""
		}
		return document.Quote(s.About)
	}),
	scalar("needs", readNeeds, func(s *Scenario) string { return s.Needs }),
	choice("black-box", func(s *Scenario) *bool { return &s.BlackBox }, false, true),
	choice("as-deployed", func(s *Scenario) *bool { return &s.AsDeployed }, false, true),
	choice("unexcused", func(s *Scenario) *bool { return &s.Unexcused }, false, true),
	timingKey,
	choice("cases", func(s *Scenario) *Cases { return &s.Cases }, "", Crossed, Extreme, Generated, Enumerated),
	surveyKey,
	conditionsKey,
	choice("server", func(s *Scenario) *string { return &s.Server }, RedisMachine, ZooKeeperMachine),
	number("servers", func(s *Scenario) *int { return &s.Servers }, 1, 1, mostServers).and(func(s *Scenario) error {
		if s.Servers > 1 && s.Server != RedisMachine {
			return fmt.Errorf("servers %d: only Redis can have several independent servers", s.Servers)
		}
		return nil
	}),
	number("replicas", func(s *Scenario) *int { return &s.Replicas }, 0, 0, mostReplicas).and(func(s *Scenario) error {
		if s.Replicas%2 == 1 && s.Server == ZooKeeperMachine {
			return fmt.Errorf("replicas %d: an ensemble needs an odd number of servers; want 2 or 4", s.Replicas)
		}
		return nil
	}),
	{"lock", readLock, func(s *Scenario) string {
		return fmt.Sprintf("{name: %s, lease: %s}", document.Quote(s.Lock), quantity.Literal(s.Lease))
	}},
	maxSessionTimeoutKey,
	syncLimitKey,
	syncTimeoutKey,
	counterSticksKey,
	containerSweepKey,
	number("seeds", func(s *Scenario) *int { return &s.Seeds }, leastSeeds, 1, maxSeeds),
	number("fixed-seed", func(s *Scenario) *int { return &s.FixedSeed }, 0, 0, math.MaxInt32),
	number("clients", func(s *Scenario) *int { return &s.Clients }, 0, 1, mostClients),
	choice("identity", func(s *Scenario) *Identity { return &s.Identity }, OwnIdentity, SharedIdentity, PrefixIdentity).
		and(func(s *Scenario) error {
			if s.Identity == PrefixIdentity && s.Clients > maxPrefixes {
				return fmt.Errorf("identity prefixes: it is for %d clients at most", maxPrefixes)
			}
			return nil
		}),
	choice("random", func(s *Scenario) *Identity { return &s.Random }, OwnIdentity, SharedIdentity),
	choice("pid", func(s *Scenario) *Identity { return &s.PID }, OwnIdentity, SharedIdentity),
	choice("hostname", func(s *Scenario) *Identity { return &s.Hostname }, OwnIdentity, SharedIdentity),
	choice("threads", func(s *Scenario) *Threads { return &s.Threads }, OwnThreads, SameIdentity, SameHandle),
	number("retries", func(s *Scenario) *int { return &s.Retries }, 0, 0, 100),
	number("pool", func(s *Scenario) *int { return &s.Pool }, 0, 0, 1000),
	number("idle-connections", func(s *Scenario) *int { return &s.IdleConnections }, 0, 0, 16),
	choice("production", func(s *Scenario) *bool { return &s.Production }, false, true),
	choice("warning", func(s *Scenario) *Warning { return &s.Warning }, append([]Warning{""}, Warnings()...)...),
	number("grants", func(s *Scenario) *int { return &s.Grants }, 0, 0, 1_000_000),
	number("settle", func(s *Scenario) *int { return &s.Settle }, 0, 0, 1000),
	choice("aim", func(s *Scenario) *bool { return &s.Aim }, false, true),
	scalar("target", readTargets, writeTargets),
	scalar("swarm", func(s *Scenario, text string) (err error) {
		if text != "" {
			s.Swarm, err = faults.ParseKinds(text)
		}
		return named("swarm", err)
	}, func(s *Scenario) string {
		if s.Swarm == nil {
			return ""
		}
		return faults.KindsText(s.Swarm)
	}),
	choice("timeserver", func(s *Scenario) *bool { return &s.TimeServer }, true, false),
	scalar("network", func(s *Scenario, text string) (err error) {
		if s.Latency = (sim.Range{Min: 500 * time.Microsecond, Max: 2 * time.Millisecond}); text != "" {
			s.Latency, err = parseRange(faults.InLeases(s.inUnits(text), s.Lease))
		}
		return named("network", err)
	}, func(s *Scenario) string { return rangeText(s.Latency) }),
	choice("reads", func(s *Scenario) *Reads { return &s.Reads }, SeparateReads, CoalescedReads),
	profileKey,
	number("permits", func(s *Scenario) *int { return &s.Permits }, 0, 0, impl.MaxPermits),
	key{"program", readPrograms, writePrograms}.and(checkCalls),
	key{"differ", readDiffer, writeDiffer}.and(checkLeases),
	{"faults", func(s *Scenario, value document.Value) (err error) {
		s.Faults, err = readFaults(s, value)
		return err
	}, func(s *Scenario) string { return faultsText("", s.Faults) }},
	scalar("strategy", func(s *Scenario, text string) error {
		if s.Strategy = strings.ToLower(text); text == "" {
			return nil
		}
		return strategy.Check(s.Strategy)
	}, func(s *Scenario) string { return s.Strategy }),
	span("until", func(s *Scenario) *time.Duration { return &s.Until },
		func(*Scenario) time.Duration { return 30 * time.Second }),
	span("tick", func(s *Scenario) *time.Duration { return &s.Tick }, func(*Scenario) time.Duration { return 0 }),
	span("midnight", func(s *Scenario) *time.Duration { return &s.Midnight }, func(*Scenario) time.Duration { return 0 }),
	span("heal", func(s *Scenario) *time.Duration { return &s.Heal },
		func(s *Scenario) time.Duration { return s.Until }).and(func(s *Scenario) error {
		if s.Heal > s.Until {
			return fmt.Errorf("heal: %v is after until, %v", s.Heal, s.Until)
		}
		return nil
	}),
	span("grace", func(s *Scenario) *time.Duration { return &s.Grace },
		func(s *Scenario) time.Duration { return 2 * s.Lease }),
	{"implementations", readExpectations, writeExpectations},
	// The further cases of a column, which only the command compare reads.
	{"compare", func(*Scenario, document.Value) error { return nil }, func(*Scenario) string { return "" }},
})

// ignoredKeys are in saved runs. Every run now has what they switched on.
var ignoredKeys = []string{"real-timing", "resend-jitter", "stagger-failures"}

func keyNames() []string {
	names := make([]string, len(keys))
	for i, k := range keys {
		names[i] = k.name
	}
	return append(names, ignoredKeys...)
}

// Parse reads a scenario. An error is one line with the file's name, line and column, and what to do.
func Parse(name string, source []byte) (*Scenario, error) { return fileOrigin(name, source).read() }

func fileOrigin(name string, source []byte) origin {
	return origin{name: name, source: []byte(textfile.Clean(string(source)))}
}

// YAML writes the scenario as a file that Parse reads back to an equal one, whatever file it was read from: a scenario
// that was changed in memory is a file again. It has no comments.
func (s *Scenario) YAML() []byte { return writeKeys(func(k key) string { return k.write(s) }) }

func writeKeys(write func(key) string) []byte {
	var out []byte
	for _, k := range keys {
		if value := write(k); value != "" {
			out = fmt.Appendf(out, "%s:%s\n", k.name, beside(value))
		}
	}
	return out
}

// beside puts a value on the line of its key, unless it has lines of its own.
func beside(value string) string {
	if strings.HasPrefix(value, "\n") {
		return value
	}
	return " " + value
}

// scalar is a key with one value that is a word, a number or a block of text; "" = the file lacks it.
func scalar(name string, read func(s *Scenario, text string) error, write func(s *Scenario) string) key {
	return key{name, func(s *Scenario, value document.Value) error {
		var text document.Text
		if err := value.Decode(&text); err != nil {
			return err
		}
		return read(s, text.Value)
	}, write}
}

// and adds a check of what the key and those before it say.
func (k key) and(check func(*Scenario) error) key {
	read := k.read
	k.read = func(s *Scenario, value document.Value) error {
		if err := read(s, value); err != nil {
			return err
		}
		return check(s)
	}
	return k
}

// choice is a key that is one of some words, the first if the file lacks it.
func choice[T comparable](name string, field func(*Scenario) *T, values ...T) key {
	words := make([]string, len(values))
	for i, value := range values {
		words[i] = fmt.Sprint(value)
	}
	return scalar(name, func(s *Scenario, text string) error {
		i := slices.IndexFunc(words, func(word string) bool { return strings.EqualFold(word, cmp.Or(text, words[0])) })
		if i < 0 {
			wanted := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return word == "" })
			return fmt.Errorf("%s %q: want %s", name, text, quantity.Choice(wanted))
		}
		*field(s) = values[i]
		return nil
	}, func(s *Scenario) string {
		if *field(s) == values[0] {
			return ""
		}
		return fmt.Sprint(*field(s))
	})
}

// number is a key with a whole number. One that is usually below the least has to be there.
func number(name string, field func(*Scenario) *int, usual, least, most int) key {
	return scalar(name, func(s *Scenario, text string) error {
		if text == "" && usual >= least {
			*field(s) = usual
			return nil
		}
		n, whole := quantity.Whole(strings.ReplaceAll(text, "_", ""))
		if !whole || n < int64(least) || n > int64(most) {
			return fmt.Errorf("%s %q: want a number from %d to %d", name, text, least, most)
		}
		*field(s) = int(n)
		return nil
	}, func(s *Scenario) string {
		if *field(s) == usual {
			return ""
		}
		return strconv.Itoa(*field(s))
	})
}

// span is a key with a duration, which can be given in leases.
func span(name string, field func(*Scenario) *time.Duration, usual func(*Scenario) time.Duration) key {
	return scalar(name, func(s *Scenario, text string) (err error) {
		if *field(s) = usual(s); text != "" {
			*field(s), err = parseSpan(faults.InLeases(s.inUnits(text), s.Lease))
		}
		return named(name, err)
	}, func(s *Scenario) string {
		if *field(s) == 0 && usual(s) == 0 {
			return ""
		}
		return quantity.Literal(*field(s))
	})
}

// named puts the name of a key before an error.
func named(name string, err error) error {
	if err != nil {
		err = fmt.Errorf("%s: %w", name, err)
	}
	return err
}

// reservedNames are those of other things that lie beside the folders of scenarios.
var reservedNames = []string{"campaign", "latest", "plots", "sweep"}

func checkName(name string) error {
	switch {
	case name == "":
		return errors.New(`name "": a scenario needs a name; want a line such as "name: dead-record"`)
	case !IsName(name):
		return fmt.Errorf("name %q: want lowercase letters, digits and dashes, such as dead-record", name)
	case slices.Contains(reservedNames, name):
		return fmt.Errorf("name %q: it is reserved in the output directory; want another one", name)
	}
	return nil
}

// IsName reports whether a word can name a scenario: small letters, digits and dashes.
func IsName(name string) bool {
	return strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-") == "" && name != "" && name[0] != '-' &&
		len(name) <= 64
}

func readLock(s *Scenario, value document.Value) error {
	lock := struct{ Name, Lease document.Text }{Name: document.Text{Value: "job"}}
	if err := value.Decode(&lock); err != nil {
		return err
	}
	if s.Lock = lock.Name.Value; s.Server == ZooKeeperMachine && !strings.HasPrefix(s.Lock, "/") {
		s.Lock = "/" + s.Lock
	}
	declared := s.Lease // by the lock that the scenario is fitted to
	if s.Lease = cmp.Or(declared, 10*time.Second); lock.Lease.Value == "" {
		return nil
	}
	var err error
	if s.Lease, err = parseSpan(faults.InLeases(lock.Lease.Value, declared)); err != nil {
		return document.At(lock.Lease, named("lease", err))
	}
	if s.units != nil && declared != 0 && s.Lease != declared {
		return document.At(lock.Lease, fmt.Errorf("lease: %v contradicts the application's own of %v; remove it, and "+
			"write the durations in leases", s.Lease, declared))
	}
	return nil
}

func readDiffer(s *Scenario, value document.Value) error {
	var all map[string]map[string]document.Text
	if err := value.Decode(&all); err != nil || all == nil {
		return err
	}
	s.Differ = map[string]map[string]string{}
	for client, knobs := range all { // order-free: copies a map
		s.Differ[client] = readKnobs(knobs, s.Lease)
	}
	return nil
}

func writeDiffer(s *Scenario) string {
	var lines strings.Builder
	for _, machine := range slices.Sorted(maps.Keys(s.Differ)) {
		fmt.Fprintf(&lines, "\n  %s: %s", machine, mapText(s.Differ[machine]))
	}
	return lines.String()
}

// readKnobs returns the options of a lock, with durations in leases converted.
func readKnobs(written map[string]document.Text, lease time.Duration) map[string]string {
	if written == nil {
		return nil
	}
	knobs := map[string]string{}
	for name, text := range written { // order-free: copies a map
		knobs[name] = faults.InLeases(text.Value, lease)
	}
	return knobs
}

// readFaults reads a block or a list of faults and checks the machines that they name.
func readFaults(s *Scenario, value document.Value) ([]faults.Template, error) {
	var lines document.Lines
	if err := value.Decode(&lines); err != nil {
		return nil, err
	}
	texts := make([]string, len(lines))
	for i, line := range lines {
		texts[i] = s.inUnits(line.Value)
	}
	all, err := faults.ParseTemplates(strings.Join(texts, "\n"), s.Lease)
	var syntax *faults.SyntaxError
	if errors.As(err, &syntax) {
		place := lines[syntax.Line-1]
		place.Column += syntax.Column - 1
		return nil, document.At(place, fmt.Errorf("fault: %s", syntax.Message))
	}
	if err == nil && s.varying {
		var members []faults.Template
		for _, t := range all {
			members = append(members, s.membersOf(t)...)
		}
		return members, nil
	}
	if err == nil {
		all, err = s.expandServers(all)
	}
	if err == nil {
		err = s.checkRoomForFaults(len(all))
	}
	for _, t := range all {
		fault := t.Low()
		if err == nil {
			err = faults.Validate(faults.Plan{fault}, s.Machines())
		}
		if err == nil && fault.Kind == faults.FailOver {
			err = s.checkFailover(fault)
		}
	}
	return all, err
}

// mostFaults bounds the faults of a scenario, together with those that it gives to single locks.
const mostFaults = 10_000

func (s *Scenario) checkRoomForFaults(further int) error {
	n := len(s.Faults) + further
	for _, e := range s.Implementations {
		n += len(e.Faults)
	}
	if n > mostFaults {
		return fmt.Errorf("faults: a scenario can have %d lines of them, with those of its locks; use fewer, or several "+
			"scenarios", mostFaults)
	}
	return nil
}

// checkFailover reports why a server cannot fail over, or not like that.
func (s *Scenario) checkFailover(fault faults.Fault) error {
	ensemble := s.Server == ZooKeeperMachine
	switch {
	case s.Replicas == 0 && ensemble:
		return fmt.Errorf("fault %q: there is no replica to promote; add \"replicas: 2\"", fault)
	case s.Replicas == 0:
		return fmt.Errorf("fault %q: %s has no replica to promote; add \"replicas: 1\"", fault, fault.Node)
	case ensemble && (fault.Link.To != "" || fault.Kept || fault.For > 0):
		return fmt.Errorf("fault %q: the servers elect a leader, and lose nothing; write \"fail over %s\" and when",
			fault, fault.Node)
	}
	return nil
}

// faultsText writes a block of faults. An empty one is written only where it replaces another.
func faultsText(indent string, templates []faults.Template) string {
	switch {
	case templates == nil:
		return ""
	case len(templates) == 0:
		return `""`
	}
	var lines strings.Builder
	lines.WriteString("|")
	for _, template := range templates {
		fmt.Fprintf(&lines, "\n%s  %s", indent, template)
	}
	return lines.String()
}

func readExpectations(s *Scenario, value document.Value) error {
	var all map[string]struct {
		Knobs  map[string]document.Text
		Faults document.Value
		Find   map[string]document.Text
		Allow  []document.Text
		Why    string

		OptionsOnly bool `yaml:"options-only"`
	}
	if err := value.Decode(&all); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		read := all[name]
		e := Expectation{Implementation: name, Knobs: readKnobs(read.Knobs, s.Lease), Why: strings.TrimSpace(read.Why)}
		e.OptionsOnly = read.OptionsOnly
		var err error
		if !read.Faults.IsNull() {
			if e.Faults, err = readFaults(s, read.Faults); err != nil {
				return read.Faults.At(err)
			} else if e.Faults == nil {
				e.Faults = []faults.Template{} // no faults, instead of the scenario's
			}
		}
		if read.Allow != nil {
			e.Allow = []checker.Property{}
		}
		for _, allowed := range read.Allow {
			if !isProperty(allowed.Value) && allowed.Value != "leaks" {
				return document.At(allowed, fmt.Errorf("allow %q: want leaks or one of %v", allowed.Value, checker.Properties()))
			}
			e.Allow = append(e.Allow, checker.Property(allowed.Value))
		}
		for _, what := range slices.Sorted(maps.Keys(read.Find)) {
			find := MustFind{What: what}
			if find.Within, err = strconv.Atoi(read.Find[what].Value); err != nil || find.Within < 1 {
				err = fmt.Errorf("find %s: %q: want the number of seeds within which it must be found", what,
					read.Find[what].Value)
			} else if !isProperty(what) && !mechanism.Known(what) {
				err = fmt.Errorf("find %s: it is neither a property nor a bug pattern", what)
			}
			if err != nil {
				return document.At(read.Find[what], err)
			}
			e.Find = append(e.Find, find)
		}
		s.Implementations = append(s.Implementations, e)
	}
	return nil
}

func isProperty(name string) bool {
	return checker.IsProperty(checker.Property(name)) || upgrade.RetiredProperty(name)
}

func writeExpectations(s *Scenario) string {
	var lines strings.Builder
	for _, e := range s.Implementations {
		fmt.Fprintf(&lines, "\n  %s:", e.Implementation)
		before := lines.Len()
		if e.Knobs != nil {
			fmt.Fprintf(&lines, "\n    knobs: %s", mapText(e.Knobs))
		}
		if e.OptionsOnly {
			lines.WriteString("\n    options-only: true")
		}
		if e.Faults != nil {
			fmt.Fprintf(&lines, "\n    faults: %s", faultsText("    ", e.Faults))
		}
		if len(e.Find) > 0 {
			finds := make([]string, len(e.Find))
			for i, find := range e.Find {
				finds[i] = fmt.Sprintf("%s: %d", find.What, find.Within)
			}
			fmt.Fprintf(&lines, "\n    find: {%s}", strings.Join(finds, ", "))
		}
		if e.Allow != nil {
			fmt.Fprintf(&lines, "\n    allow: %s", strings.ReplaceAll(fmt.Sprint(e.Allow), " ", ", "))
		}
		if e.Why != "" {
			fmt.Fprintf(&lines, "\n    why: %s", document.Quote(e.Why))
		}
		if lines.Len() == before {
			lines.WriteString(" {}")
		}
	}
	return lines.String()
}

// mapText writes a map on one line.
func mapText(m map[string]string) string {
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(m)) {
		pairs = append(pairs, document.Quote(key)+": "+document.Quote(m[key]))
	}
	return "{" + strings.Join(pairs, ", ") + "}"
}

// AsFile makes the scenario one that was read from a file, so that workers and replay files can be given it.
func (s *Scenario) AsFile() {
	s.Text = s.YAML()
	s.Source, s.origin = ScenarioFile, nil
}

// MarshalText writes the scenario as its file.
func (s *Scenario) MarshalText() ([]byte, error) { return s.YAML(), nil }

// UnmarshalText reads what MarshalText has written.
func (s *Scenario) UnmarshalText(text []byte) error {
	read, err := Parse(ScenarioFile, text)
	if err == nil {
		*s = *read
	}
	return err
}

// ScenarioFile is the scenario of a run in its folder, when it does not come with the program.
const ScenarioFile = "scenario.yaml"
