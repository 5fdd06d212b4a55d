package scenarios

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/sim"
)

// Program is what one client does: steps in order, and how often.
type Program struct {
	Steps []Step
	// Rounds is how often the steps are run; 0 = again and again until the scenario's Until.
	Rounds int
}

// Step is one thing that a client does.
type Step struct {
	Verb   Verb
	For    sim.Range // Wait, Work, Lead: how long; Lock, Nest: how long to try, zero = for ever
	Levels [2]int64  // Nest: range of levels
	Timed  bool      // Lock: it tries for For, which may be nothing or less
	Retry  bool      // Lock, Unlock: again after an unknown outcome, until it is known; Run: until it works
	Again  bool      // Unlock: once more after an error
	Read   bool      `json:",omitzero"` // Lock, Try: as a reader
	Keys   string    `json:",omitzero"` // Lock, Try: the keys to take, with spaces between them
	Fails  bool      `json:",omitzero"` // Run: the work fails
	Exits  bool      `json:",omitzero"` // Run: its process exits between two calls, and after the last
	Call   string    `json:",omitzero"` // Run: one of the job's calls, in lower case; "" = the first
	SkipTo int       // Lock, Try: the step after its unlock

	Lease   time.Duration `json:",omitzero"` // Lock, Try: the lease of this call; 0 = that of the scenario
	Permits int           `json:",omitzero"` // Lock, Try: how many it takes; 0 = one

	// Cancels and TimesOut say how the context of a successful Lock ends as that returns. With neither it stays live.
	Cancels  bool `json:",omitzero"`
	TimesOut bool `json:",omitzero"`
}

// EndsContext reports whether the step ends the context of its acquire once that has succeeded.
func (s Step) EndsContext() bool { return s.Cancels || s.TimesOut }

// EndsContexts reports whether any step of the workload does.
func (s *Scenario) EndsContexts() bool {
	for _, p := range s.Programs { // order-free: any of them
		if slices.ContainsFunc(p.Steps, Step.EndsContext) {
			return true
		}
	}
	return false
}

// String renders the step as it is written in a scenario.
func (s Step) String() string {
	text := string(s.Verb)
	if s.Read {
		text = "read " + text
	}
	for _, operand := range s.Verb.row().operands {
		if words := operand.write(s); words != "" {
			text += " " + words
		}
	}
	return text
}

func (s Step) acquires() bool { return s.Verb.row().depth > 0 }

func rangeText(r sim.Range) string {
	if r.Min == r.Max {
		return r.Min.String()
	}
	return r.Min.String() + ".." + r.Max.String()
}

// ParseStep reads one step: "wait D", "lock [for D] [until answered] [and cancel|and time out]", "try", "work D",
// "lead D", "write", "unlock [until answered|with retry]", "nest N..M [for D]". D is a duration or a range of two,
// "1s..3s".
// There are also "extend", "query [on KEY...]", "downgrade [for D]" and "gather N..M keys for D". A lock or try may
// begin with "read", and end with "with lease D", "with N permits" and "on KEY...", in that order. A job has
// "run D [and fail] [until it works] [as ENTRY INPUT...]", and a leader loop "loop".
func ParseStep(text string) (Step, error) {
	own, call, named := strings.Cut(strings.ToLower(text), " as ")
	words := quantity.Fields(own)
	if named { // an input may look like a part of a duration
		words = append(append(words, "as"), strings.Fields(call)...)
	}
	if len(words) == 0 {
		return Step{}, fmt.Errorf("an empty step: want one of %s", verbList())
	}
	var s Step
	if err := s.read(words); err != nil {
		return Step{}, fmt.Errorf("step %q: %w", text, err)
	}
	return s, nil
}

func (s *Step) read(words []string) (err error) {
	if s.Read = words[0] == "read"; s.Read {
		if words = words[1:]; len(words) == 0 || Verb(words[0]).row().depth <= 0 {
			return fmt.Errorf("want %q or %q", "read lock", "read try")
		}
	}
	s.Verb, words = Verb(words[0]), words[1:]
	row := s.Verb.row()
	if row.name == "" {
		return fmt.Errorf("%q is not a step: want one of %s", s.Verb, verbList())
	}
	for _, operand := range row.operands {
		if words, err = operand.read(s, words); err != nil {
			return err
		}
	}
	if len(words) > 0 {
		return fmt.Errorf("%q is unexpected after %q", strings.Join(words, " "), s.Verb)
	}
	return nil
}

func parseLevels(text string) ([2]int64, error) {
	var low, high int64
	if n, err := fmt.Sscanf(text+"\n", "%d..%d\n", &low, &high); n != 2 || err != nil || low < 0 || high < low ||
		high > 100 {
		return [2]int64{}, fmt.Errorf("levels %q: want a range of 0 to 100 such as 0..4", text)
	}
	return [2]int64{low, high}, nil
}

// MaxSpan bounds the durations that picklock draws for a lock. A file may have longer ones.
const MaxSpan = 24 * time.Hour

func parseSpan(text string) (time.Duration, error) {
	d, err := quantity.ParseDuration(text)
	if err != nil {
		return 0, err
	}
	if d < 0 || d > quantity.LongestSpan {
		return 0, fmt.Errorf("duration %q: want 0s to %v", text, quantity.LongestSpan)
	}
	return d, nil
}

// parseWait reads how long to try for a lock. What makes no sense is welcome: locks must do with it.
func parseWait(text string) (time.Duration, error) {
	d, err := quantity.ParseDuration(text)
	if err != nil {
		return 0, fmt.Errorf("duration %q: want a number with a unit, such as 500ms, 0s or -1s, up to %v", text,
			time.Duration(math.MaxInt64))
	}
	return d, nil
}

func parseRange(text string) (sim.Range, error) { return parseSpans(text, parseSpan) }

// parseSpans reads one duration, or a range of two.
func parseSpans(text string, parse func(string) (time.Duration, error)) (sim.Range, error) {
	from, to, err := quantity.Ends(text)
	if err != nil {
		return sim.Range{}, err
	}
	low, err := parse(from)
	if err != nil {
		return sim.Range{}, err
	}
	high, err := parse(to)
	if err != nil {
		return sim.Range{}, err
	}
	if high < low {
		return sim.Range{}, fmt.Errorf("range %q: the second duration is shorter than the first", text)
	}
	return sim.Range{Min: low, Max: high}, nil
}

// Link finds for every acquire where to go on when it is refused, and reports what is not balanced.
func (p *Program) Link() error {
	var open []int
	for i := range p.Steps {
		row := p.Steps[i].Verb.row()
		if row.precondition != nil {
			if err := row.precondition(*p, i, open); err != nil {
				return err
			}
		}
		switch {
		case row.depth > 0:
			open = append(open, i)
		case row.depth < 0:
			p.Steps[open[len(open)-1]].SkipTo = i + 1
			open = open[:len(open)-1]
		}
	}
	if len(open) > 0 {
		return fmt.Errorf("step %d, %s: no unlock follows", open[0]+1, p.Steps[open[0]])
	}
	return nil
}

// ProgramNames sorts the names of programs by the number of their machine: c2 comes before c10.
func ProgramNames(programs map[string]Program) []string {
	names := slices.Sorted(maps.Keys(programs))
	slices.SortStableFunc(names, func(a, b string) int {
		machineA, _, _ := strings.Cut(a, "/")
		machineB, _, _ := strings.Cut(b, "/")
		return len(machineA) - len(machineB)
	})
	return names
}

// String renders the program as the list of a scenario: its steps, and how often they are run.
func (p Program) String() string {
	words := make([]string, 0, len(p.Steps)+1)
	for _, step := range p.Steps {
		words = append(words, step.String())
	}
	switch p.Rounds {
	case 0:
		words = append(words, "repeat")
	case 1:
	default:
		words = append(words, fmt.Sprintf("repeat %d", p.Rounds))
	}
	return strings.Join(words, ", ")
}

// readPrograms reads the steps of each key: a client's name, several with commas, or "others".
func readPrograms(s *Scenario, value document.Value) error {
	var lists map[string][]document.Text
	if err := value.Decode(&lists); err != nil {
		return err
	}
	s.Programs = map[string]Program{}
	var others *Program
	for _, names := range slices.Sorted(maps.Keys(lists)) {
		p, err := s.readProgram(names, lists[names])
		for name := range strings.SplitSeq(names, ",") {
			if name = strings.ToLower(strings.TrimSpace(name)); name == "others" && others != nil {
				err = errors.New("program of others: it is defined twice")
			} else if name == "others" {
				others = &p
			} else if err == nil {
				err = s.addProgram(name, p)
			}
		}
		if err != nil && len(lists[names]) > 0 {
			err = document.At(lists[names][0], err)
		}
		if err != nil {
			return err
		}
	}
	for i := 1; i <= s.Clients; i++ {
		if _, has := s.Programs[Client(i)]; !has && others == nil {
			return fmt.Errorf("program: %s has none; add it, or one for \"others\"", Client(i))
		} else if !has {
			s.Programs[Client(i)] = *others
		}
	}
	return nil
}

// readProgram reads steps, and how often they are run.
func (s *Scenario) readProgram(whose string, lines []document.Text) (Program, error) {
	p := Program{Rounds: 1}
	for i, line := range lines {
		if text := strings.ToLower(line.Value); i > 0 && i == len(lines)-1 && strings.HasPrefix(text, "repeat") {
			if text == "repeat" {
				p.Rounds = 0
			} else if _, err := fmt.Sscanf(text+"\n", "repeat %d\n", &p.Rounds); err != nil || p.Rounds < 1 {
				return p, document.At(line, fmt.Errorf("step %q: want \"repeat\" or \"repeat 3\"", line.Value))
			}
			break
		}
		step, err := ParseStep(faults.InLeases(s.inUnits(line.Value), s.Lease))
		if err != nil {
			return p, document.At(line, err)
		}
		p.Steps = append(p.Steps, step)
	}
	if len(p.Steps) == 0 {
		return p, fmt.Errorf("program of %s: it has no steps", whose)
	}
	return p, named("program of "+whose, p.Link())
}

// addProgram gives a client or a further thread of one its program.
func (s *Scenario) addProgram(name string, p Program) error {
	machine, thread, isThread := strings.Cut(name, "/")
	number, err := strconv.Atoi(thread)
	badThread := isThread && (err != nil || number < 2)
	if isThread && number > 9 {
		return fmt.Errorf("program of %q: a machine has at most 9 threads", name)
	}
	if !slices.Contains(s.Machines(), machine) || !strings.HasPrefix(machine, "c") || badThread {
		return fmt.Errorf("program of %q: want c1 to c%d, c1/2 for a second thread, or others", name, s.Clients)
	}
	if _, twice := s.Programs[name]; twice {
		return fmt.Errorf("program of %s: it is defined twice", name)
	}
	s.Programs[name] = p
	return nil
}

// writePrograms writes one line for each program; clients that do the same share theirs.
func writePrograms(s *Scenario) string {
	var lines strings.Builder
	clients := map[string][]string{} // by their program
	for _, name := range ProgramNames(s.Programs) {
		text := s.Programs[name].String()
		clients[text] = append(clients[text], name)
	}
	for _, name := range ProgramNames(s.Programs) {
		if text := s.Programs[name].String(); clients[text][0] == name {
			fmt.Fprintf(&lines, "\n  %s: [%s]", strings.Join(clients[text], ", "), text)
		}
	}
	return lines.String()
}
