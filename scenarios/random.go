package scenarios

import (
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/sim"
)

// RandomPrograms draws the programs of some threads from all the steps that a lock with these guarantees can take.
func RandomPrograms(stream *sim.Stream, threads int, g impl.Guarantees, lease time.Duration) []Program {
	d := &dice{Stream: stream, lock: g, lease: lease}
	// Each case leaves some verbs out, so that the others come up often.
	for _, v := range verbs {
		if !v.needs.lackedBy(g) && !v.suits.lackedBy(g) && (v.name == Lock || v.depth < 0 || d.Chance(3, 4)) {
			d.verbs = append(d.verbs, v)
		}
	}
	keyed, readers := g.Keys > 0 && d.Chance(3, 4), g.ReadWrite && d.Chance(3, 4)
	if !keyed { // beside calls for the whole lock, no key is free
		d.verbs = slices.DeleteFunc(d.verbs, func(v verb) bool { return v.name == Gather })
	}
	programs := make([]Program, threads)
	for i := range programs {
		if d.readers = readers; keyed {
			d.keys = d.someKeys()
		}
		programs[i] = d.program()
	}
	return programs
}

// leastTimeout leaves a lock the time to connect and to make a dozen requests. With less it could never acquire.
const leastTimeout = 100 * time.Millisecond

// dice draws the steps of one case.
type dice struct {
	*sim.Stream

	lock    impl.Guarantees
	lease   time.Duration
	verbs   []verb
	readers bool
	keys    string // of the present thread
	depth   int    // of the present step
	// crossesKeys says that the present step acquires other keys than the section around it.
	crossesKeys bool
}

func (d *dice) program() Program {
	for {
		p := Program{Rounds: int(d.Between(0, 2))}
		for range d.Between(1, 3) {
			p.Steps = append(p.Steps, Step{Verb: Wait, For: d.span(p.Rounds == 0)})
			if d.lock.Queries && d.Chance(1, 2) {
				p.Steps = append(p.Steps, Step{Verb: Query, Keys: d.keys})
			}
			if d.lock.KeyPerCall && d.keys != "" {
				d.keys = d.someKeys()
			}
			p.Steps = append(p.Steps, d.section(d.readers && d.Chance(1, 2))...)
		}
		if p.Link() == nil { // otherwise a step's precondition is not met
			return p
		}
	}
}

// section is an acquire, some steps and a release.
func (d *dice) section(read bool) []Step {
	steps := []Step{d.step(1)}
	steps[0].Read, d.crossesKeys = read, false
	d.depth++
	for range d.Between(0, 4) {
		switch room := d.depth < 3; {
		case d.lock.Reentrant && room && d.Chance(1, 6):
			steps = append(steps, d.section(read)...)
		case d.lock.Downgrades && !read && d.depth == 1 && d.Chance(1, 6) && !slices.ContainsFunc(steps, Step.downgrades):
			steps = append(steps, d.section(true)...)
		case d.lock.KeyPerCall && d.keys != "" && d.depth == 1 && d.Chance(1, 5):
			steps = append(steps, d.otherKeys(read)...)
		case slices.ContainsFunc(d.verbs, func(v verb) bool { return v.depth == 0 }):
			steps = append(steps, d.step(0))
		}
	}
	d.depth--
	return append(steps, d.step(-1))
}

// otherKeys is a section on other keys than the one around it; nothing if it draws the same.
func (d *dice) otherKeys(read bool) []Step {
	outer := d.keys
	defer func() { d.keys = outer }()
	if d.keys = d.someKeys(); overlap(outer, d.keys) {
		return nil
	}
	d.crossesKeys = true
	return d.section(read)
}

// step draws one of the verbs that change the depth by so much, and its operands.
func (d *dice) step(depth int) Step {
	some := slices.DeleteFunc(slices.Clone(d.verbs), func(v verb) bool { return v.depth != depth })
	v := some[d.Between(0, int64(len(some)-1))]
	step := Step{Verb: v.name}
	for _, o := range v.operands {
		if o.draw != nil {
			o.draw(&step, d)
		}
	}
	return step
}

// span is a range of any magnitude up to a lease and a half, or one around a point at which leases are renewed or end.
// long leaves out the short ones, with which an endless program would run thousands of rounds.
func (d *dice) span(long bool) sim.Range {
	thousandths := [][2]time.Duration{{1, 10}, {10, 60}, {60, 300}, {300, 1500}, {320, 345}, {485, 515}, {970, 1030}}
	if long {
		thousandths = thousandths[2:]
	}
	r := thousandths[d.Between(0, int64(len(thousandths)-1))]
	return sim.Range{Min: d.lease * r[0] / 1000, Max: d.lease * r[1] / 1000}
}

// someKeys draws different keys in any order. One is a prefix of another.
func (d *dice) someKeys() string {
	left, keys := []string{"a", "ab", "b"}, []string(nil)
	for range d.Between(1, int64(min(d.lock.Keys, len(left)))) {
		i := int(d.Between(0, int64(len(left)-1)))
		keys, left = append(keys, left[i]), slices.Delete(left, i, i+1)
	}
	return strings.Join(keys, " ")
}
