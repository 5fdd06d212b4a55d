package campaign

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/final"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// Campaign runs scenarios against implementations, many seeds each, and judges what comes out against what the
// scenarios expect.
//
// Workers get blocks of consecutive seeds. What the campaign finds does not depend on how many workers there are nor on
// which of them is quicker: the blocks are counted in the order of seeds.
type Campaign struct {
	Scenarios []*scenarios.Scenario
	// Implementations to run in every scenario; none = those for which the scenario states an expectation.
	Implementations []string
	// Only has the scenarios that are for some of the implementations, with their names. See SetSuites.
	Only map[*scenarios.Scenario][]string
	// Locks has the implementations; nil = the catalogue of this program.
	Locks *runner.Locks
	// Seeds to run; none = for each row what its expectation asks for, see DefaultSeeds.
	Seeds     scenarios.Seeds
	Transport runner.Transport
	// Strategy to run the seeds with; "" = the scenario's, and strategy.Uniform where it states none.
	Strategy string
	Workers  Workers
	// Oversleep lets the waiters of user-supplied locks skip attempts in the scenarios that come with the program, see
	// runner.Oversleep. It changes the run of a seed.
	Oversleep bool
	// Brief makes the runs that oversleep brief, see runner.Oversleep.
	Brief bool
	// Twice runs every seed twice. Without it the first seed of a row is run again, and every seed that is reported.
	Twice bool
	// Enough ends the campaign early: once it is closed no further block is begun. Where there is one the rows take turns,
	// so that each has its share, and otherwise one row is run after the other.
	Enough <-chan struct{}
	// TakeTurns has the rows take turns without Enough too, so that a defect shows early. The first seed of each written
	// scenario then runs before any steps are listed.
	TakeTurns bool
	// MostFailures ends the campaign once so many rows have not come out as expected; 0 = it goes on whatever happens.
	// The rows behind the last of them, in the order of the table, are left out.
	MostFailures int
	// Until ends the campaign once a seed has shown one of these, see Row.Catch; none = nothing ends it. The rows take
	// turns then, and are judged as if nothing were expected of the locks.
	Until []runner.Wanted
	// Strategies, if there are any, take the place of Strategy: the seeds take them in turn, by their numbers.
	Strategies []string
	// Shard selects the part of the seeds to run; the zero value is all of them.
	Shard Shard
	// Baseline lists accepted violations; it may be nil.
	Baseline *Baseline
	// AcceptsAll says that each violation will be accepted, as by a new baseline. No run is then cut short.
	AcceptsAll bool
	// Strict lists the warnings that count as violations, beside those that a lock names itself.
	Strict []scenarios.Warning
	// FailOn is the level from which a defect fails its lock: "critical", "high" or "medium". By default all do.
	FailOn severity.Level
	// NameDefects fills Tally.Defects: each seed that fails unexpectedly is run again to find its cause. A crash is then
	// the defect of its seed, and does not stop the lock's other seeds. It is implied for a lock with accepted defects.
	NameDefects bool
	// Journal keeps the result of every block; what it holds already is not run again. nil = nothing is kept.
	Journal *Journal
	// Clock measures Row.Elapsed, and repeats Progress while the workers are busy. It decides nothing, and may be nil.
	Clock clockwork.Clock
	// Progress is told of each block that was run, each new defect and each row that is finished; it may be nil.
	Progress func(Progress)
}

// Progress tells how far a campaign has come.
type Progress struct {
	Done, All int  // seeds
	Violated  int  // rows with a violation
	Failing   int  // rows that have failed or are certain to
	Workers   int  // that work for a queue; 0 without one
	Finished  *Row // the row that is finished now, nil = none
	// Sighted is a defect that was seen just now for the first time; nil = none.
	Sighted *Sighting
	// Untestable is the first seed of a lock that came back without a verdict; nil = none did just now.
	Untestable *Untestable
	// Slow is a seed that has just turned out to run for long; nil = none has.
	Slow *SlowSeed
	// Preparing is set, and nothing else, while the steps of a program are listed.
	Preparing *Preparation
}

// Row is the result of one implementation in one scenario.
type Row struct {
	Scenario       *scenarios.Scenario
	Implementation string
	Expectation    scenarios.Expectation
	// Stated says that the scenario has an expectation for this implementation.
	Stated    bool
	Transport runner.Transport
	Strategy  string           // that the seeds are run with
	Seeds     scenarios.Seeds  // asked for
	Shard     Shard            // the part of Seeds that this campaign runs
	Known     []KnownViolation // the baseline's entries for this row
	Accepted  []KnownDefect    // for its lock, by that lock or by the baseline
	// Interrupted says that the campaign was broken off before all seeds were run, EndedEarly that it had run long
	// enough, LeftOut that so many rows before this one had failed that it does not count any more.
	Interrupted, EndedEarly, LeftOut bool

	Tally
	// Elapsed is how long the workers together were busy with its seeds.
	Elapsed time.Duration
	// Catch is the first seed that showed what the campaign was to end with; nil = none did.
	Catch *Catch

	Judgement Judgement

	// Strict says that the warning of its scenario is a violation.
	Strict bool
	// StrictWarnings are all warnings that are.
	StrictWarnings []scenarios.Warning
	// FailOn is that of the campaign.
	FailOn severity.Level `json:",omitempty"`

	// Oversleep says that its seeds are run as runner.OversleepOf says.
	Oversleep bool `json:",omitempty"`
	// Brief is that of the campaign.
	Brief bool `json:",omitempty"`

	// Locks are those of the campaign.
	Locks *runner.Locks `json:"-"`

	// FirstPass has the result of each enumerated case by its seed. CaseResults adds their identities.
	FirstPass map[uint64]CaseResult `json:"-"`

	// WholeFlood is that of runner.Setup.
	WholeFlood bool `json:"-"`
}

// Setup is the run of one of the row's seeds.
func (row *Row) Setup(seed uint64) runner.Setup {
	return runner.Setup{
		Scenario: row.Scenario, Implementation: row.Implementation, Locks: row.Locks, Seed: seed,
		Transport: row.Transport, Strategy: row.Strategy,
		Oversleep: oversleepOf(row.Scenario, seed, row.Oversleep, row.Brief),
		// The results say how the seeds ran, also if they come from a journal with another baseline or release.
		WholeFlood: row.CutShort.Seeds == 0 && (row.WholeFlood || row.complete()),
	}
}

// Catch is a seed that showed what was looked for.
type Catch struct {
	Seed     uint64 `json:"seed"`
	Place    int    `json:"place"` // among the seeds of the row in the order in which they run, from 1
	Strategy string `json:"strategy"`
	Hash     uint64 `json:"hash"` // of the run
	// Defect is the one that has ended the search, if the seed has several.
	Defect string `json:"defect,omitempty"`
}

// Run runs the campaign. The rows come in the order of scenarios and implementations. When ctx ends the rows tell how
// far they came. An error says that the campaign could not be run at all, or that its journal cannot be written.
func (c *Campaign) Run(ctx context.Context) ([]*Row, error) {
	r, err := c.admitWritten()
	if err != nil {
		return nil, err
	}
	defer c.Workers.pool.endUnconfirmed()
	err = r.runOpening(ctx)
	if err != nil && !errors.Is(err, context.Canceled) {
		return nil, err
	}
	if err = r.admitEnumerated(ctx); err != nil {
		return nil, err
	}
	err = r.runBlocks(ctx, c.Workers, r.next)
	if err != nil && !errors.Is(err, context.Canceled) {
		return nil, err
	}
	return r.end(err != nil), nil
}

// runBlocks has workers run the blocks that next offers.
func (r *underway) runBlocks(ctx context.Context, w Workers, next func() (task, bool)) error {
	running := &runningSeeds{ticks: r.ticks(nil)}
	w.running, w.ticks = running, r.ticks(func() { r.tick(running) })
	return w.run(ctx, r.Locks, next, r.absorb)
}

// FirstCatch is the row whose catch comes first when scenarios take turns; nil = there is none.
func FirstCatch(rows []*Row) (first *Row) {
	for _, row := range rows {
		if row.Catch != nil && (first == nil || row.Catch.Place < first.Catch.Place) {
			first = row
		}
	}
	return first
}

// Size counts the rows that the campaign will have. An error says why it cannot be run.
func (c *Campaign) Size() (int, error) {
	rows, err := c.rows()
	return len(rows), err
}

// rows lists what is to be run and checks that it can be.
func (c *Campaign) rows() ([]*Row, error) {
	var rows []*Row
	for _, s := range c.Scenarios {
		names := c.Implementations
		if only := c.Only[s]; only != nil {
			names = only
		}
		if len(names) == 0 {
			for _, e := range s.Implementations {
				names = append(names, e.Implementation)
			}
		}
		for _, name := range names {
			if len(c.Implementations) > 0 && c.keepsElsewhere(s, name) {
				continue
			}
			if err := runner.Check(runner.Setup{Scenario: s, Implementation: name, Locks: c.Locks, Seed: 1}); err != nil {
				return nil, err
			}
			row := &Row{
				Scenario: s, Implementation: name, Seeds: c.Seeds, Transport: c.Transport,
				Strategy: cmp.Or(c.Strategy, s.Strategy, strategy.Uniform),
				Shard:    c.Shard, Known: c.Baseline.of(s, name), Locks: c.Locks,
				Oversleep: c.Oversleep && s.Word() == s.Name, // a file of the user goes by its path
				Brief:     c.Brief, FailOn: c.FailOn,
			}
			row.Accepted = c.Baseline.acceptedFor(row)
			strict, err := c.strictFor(name)
			if err != nil {
				return nil, err
			}
			row.Strict, row.StrictWarnings = slices.Contains(strict, s.Warning), strict
			row.Expectation, row.Stated = s.Expects(name)
			if len(c.Seeds) == 0 {
				row.Seeds = s.DefaultSeeds(row.Expectation)
			}
			if c.Until != nil {
				row.Expectation, row.Stated = scenarios.Expectation{Faults: row.Expectation.Faults}, false
			}
			row.WholeFlood = c.needsWholeRuns() || row.mayPassWithViolation()
			rows = append(rows, row)
		}
	}
	return rows, nil
}

// needsWholeRuns reports whether a violation may be accepted later, as by the merge of a shard, or whether a search is
// for something that only a whole run shows.
func (c *Campaign) needsWholeRuns() bool {
	return c.AcceptsAll || !c.Shard.Whole() || slices.ContainsFunc(c.Until, func(w runner.Wanted) bool {
		return w.Property != "" && !final.Has(w.Property)
	})
}

// mayPassWithViolation reports whether a row accepts or expects violations, or only warns of them.
func (row *Row) mayPassWithViolation() bool {
	return len(row.Accepted)+len(row.Known)+len(row.Expectation.Find)+len(row.Expectation.Allow) > 0 ||
		row.FailOn != "" || plan.OnlyWarns(row.Scenario)
}

// strictFor lists the warnings that fail a lock.
func (c *Campaign) strictFor(implementation string) ([]scenarios.Warning, error) {
	entry, err := c.Locks.Lookup(implementation)
	if err != nil {
		return nil, err
	}
	own, err := scenarios.ParseWarnings(entry.Strict)
	return append(own, c.Strict...), err
}

// keepsElsewhere reports whether a lock is kept on a server that the scenario does not have: a choice of locks for all
// scenarios means each where it can run.
func (c *Campaign) keepsElsewhere(s *scenarios.Scenario, implementation string) bool {
	entry, err := c.Locks.Catalogue().Lookup(implementation)
	return err == nil && (entry.Backend != s.Server || s.Servers > 1 && !entry.Servers)
}

// underway is a campaign that runs.
type underway struct {
	*Campaign
	rows      []*rowRun
	done, all int
	workers   int // of a queue
	failed    int // rows that are finished and did not come out as expected
	cutOff    int // those of them that were only interrupted
	violated  int // rows that are finished and have a violation
	// falseStarts counts the seeds of each lock that have tested nothing; -1 once another seed has ended.
	falseStarts map[string]int
	// halting has the locks that begin no further block, since one has come back that halts them.
	halting map[string]bool
	// halted has those whose rows have ended for it.
	halted  map[string]bool
	sighted map[lockDefect]bool
	// untestable has the locks for which such a seed has been announced.
	untestable map[string]bool
	// last is the seed that the campaign ends with, as far as it is known: the first that has shown what was looked for,
	// in the order in which rows take turns. Blocks behind it do not count. nil = none has.
	last *position
}

// counts reports whether a seed comes no later than the last one.
func (r *underway) counts(row *rowRun, place int) bool {
	return r.last == nil || !r.last.before(row.position(place))
}

// rowRun is one row under way. Places count its seeds from 0.
type rowRun struct {
	*Row
	number   int
	group    int  // it takes turns only with the rows of its group
	slot     int  // its place within a turn, before its number
	admitted bool // its seeds are known
	pace     pace
	order    caseOrder
	from, to int            // the half-open range of places to run
	cursor   int            // the next place to begin
	counted  int            // the seeds before this place are in the tally
	waiting  map[int]*Tally // by their first places: blocks that have come before one that goes before them
	halts    map[int]bool   // for those that are not from the journal: whether they halt the lock
	kept     []span         // blocks beyond the cursor that the journal had
	finished bool
}

// span is the places from one to before another.
type span struct{ from, to int }

// begin makes the rows and takes in what the journal holds. It runs no seed.
func (c *Campaign) begin(ctx context.Context) (*underway, error) {
	r, err := c.admitWritten()
	if err != nil {
		return nil, err
	}
	return r, r.admitEnumerated(ctx)
}

// admitWritten makes the rows, and admits all but those with enumerated cases.
func (c *Campaign) admitWritten() (*underway, error) {
	rows, err := c.rows()
	if err == nil {
		err = c.Journal.checkRows(len(rows))
	}
	if err != nil {
		return nil, err
	}
	r := &underway{
		Campaign: c, falseStarts: map[string]int{}, halting: map[string]bool{}, halted: map[string]bool{},
		sighted: map[lockDefect]bool{}, untestable: map[string]bool{},
	}
	for i, row := range rows {
		r.rows = append(r.rows, &rowRun{Row: row, number: i, waiting: map[int]*Tally{}, halts: map[int]bool{}})
	}
	r.assignSlots()
	for _, row := range r.rows {
		if row.isEnumerated() {
			continue
		}
		if err = r.admit(row); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// admit gives a row its seeds, and the results that the journal has of them.
func (r *underway) admit(row *rowRun) error {
	row.from, row.to = r.Shard.places(row.Seeds.Len())
	row.cursor, row.counted, row.Tally, row.admitted = row.from, row.from, newTally(row.Row), true
	recalled, err := r.Journal.recall(row)
	r.done, r.all = r.done+recalled, r.all+row.to-row.from
	row.orderCases()
	row.pace = r.paceOf(row, len(r.rows))
	row.skip()
	return err
}

// skip moves the cursor over what the journal had.
func (row *rowRun) skip() {
	for len(row.kept) > 0 && row.kept[0].from == row.cursor {
		row.cursor, row.kept = row.kept[0].to, row.kept[1:]
	}
}

// mostSeeds is how many seeds a block has at most.
const mostSeeds = 10_000

// block is how many seeds the next block has: a hundredth of those before it or after it, whichever are fewer. So the
// first results come at once, rows that take turns have equal shares, workers end together, little is lost when one
// dies, and a billion seeds are some hundred thousand blocks.
func (row *rowRun) block() int {
	if row.cursor < row.order.end {
		return 1
	}
	end := row.to
	if len(row.kept) > 0 {
		end = row.kept[0].from
	}
	return min(max(min(row.cursor-row.from, row.to-row.cursor)/100, 1), mostSeeds, end-row.cursor)
}

// next is the next block to run.
func (r *underway) next() (task, bool) {
	if r.MostFailures > 0 && r.failed >= r.MostFailures || closed(r.Enough) {
		r.stop()
		return task{}, false
	}
	row := r.turn()
	if row == nil {
		return task{}, false
	}
	first, size := row.order.seedPlace(row.cursor), row.block()
	t := task{
		Row: row.number, Place: row.cursor, Scenario: string(row.Scenario.Text), Implementation: row.Implementation,
		Transport: r.Transport, Strategies: r.Strategies, Seeds: row.Seeds.Part(first, first+size),
		Twice: r.Twice || row.cursor == r.checked(row), Until: r.Until, Oversleep: row.Oversleep,
		Brief: row.Brief, FailOn: row.FailOn, WholeFlood: row.WholeFlood,
	}
	if r.Until == nil || slices.Equal(r.Until, []runner.Wanted{{}}) { // a search for one violation takes it by any name
		t.Named = r.NameDefects || len(row.Accepted) > 0 || row.FailOn != ""
		t.Entries = row.entries()
	}
	if t.Strategies == nil {
		t.Strategies = []string{row.Strategy}
	}
	row.cursor += size
	row.skip()
	return t, true
}

// checked is the place of the seed that is run twice whatever it shows: the first. If the campaign ends with what a
// seed shows it is the second, so that the first seed of each row is through sooner.
func (r *underway) checked(row *rowRun) int {
	if r.Until != nil {
		return min(row.from+1, row.to-1)
	}
	return row.from
}

// turn is the row whose turn it is: the first that has a block to begin or, if they take turns, the one that is
// furthest behind; nil = all that count were begun.
func (r *underway) turn() (turn *rowRun) {
	for _, row := range r.rows {
		behind := turn == nil || r.rank(row, row.cursor).before(r.rank(turn, turn.cursor))
		if row.cursor < row.to && r.counts(row, row.cursor) && behind && !r.halting[row.Implementation] {
			turn = row
		}
	}
	return turn
}

// rank is the position of a seed in the order in which blocks begin.
func (r *underway) rank(row *rowRun, place int) position {
	if r.TakeTurns || r.Enough != nil || r.Until != nil {
		return row.position(place - row.from)
	}
	return position{row: row.number, place: place}
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// stop makes do with the blocks that were begun.
func (r *underway) stop() {
	for _, row := range r.rows {
		if row.cursor < row.to {
			row.EndedEarly = true
			row.to = row.cursor
		}
	}
	r.settle()
}

// halt ends the rows of a lock with the seeds that are counted. Later blocks that other workers have run do not count,
// or the result would depend on how many workers there are.
func (r *underway) halt(lock string) {
	r.halted[lock] = true
	for _, row := range r.rows {
		if row.Implementation == lock && row.counted < row.to {
			row.Interrupted, row.to = true, row.counted
		}
	}
}

// absorb takes in the result of one block. It is over when all blocks are there that go before a catch: the first one
// is known then. Another error says that the journal cannot be written.
func (r *underway) absorb(a answer) error {
	if a.Workers != nil {
		r.workers = *a.Workers
		r.tell(nil)
		return nil
	}
	row := r.rows[a.Row]
	if row.finished { // an earlier block halted it
		return nil
	}
	if a.Catch != nil {
		if place := a.Catch.Place - 1; r.counts(row, place) {
			r.last = new(row.position(place))
		}
		if row.Catch == nil || a.Catch.Place < row.Catch.Place {
			row.Catch = a.Catch
		}
	}
	if r.Journal != nil {
		if err := r.Journal.add(block{a.Row, row.order.seedPlace(a.Place), a.Tally}); err != nil {
			return err
		}
	}
	if a.Halt {
		r.halting[row.Implementation] = true
	}
	row.halts[a.Place] = a.Halt
	row.waiting[a.Place] = &a.Tally
	row.Elapsed += a.took
	r.done += a.Ran
	r.announce(row, &a.Tally)
	if !a.Halt { // or the result follows at once
		r.announceUntestable(row, &a.Tally)
	}
	r.tell(nil)
	r.settle()
	missing := func(row *rowRun) bool { return row.counted < row.to && r.counts(row, row.counted) }
	if r.last != nil && !slices.ContainsFunc(r.rows, missing) {
		return errOver
	}
	return nil
}

// settle counts the blocks whose turn it is, and judges the rows that are complete.
func (r *underway) settle() {
	for settled := true; settled; {
		settled = false
		for _, row := range r.rows {
			for block := row.waiting[row.counted]; block != nil && r.due(row); block = row.waiting[row.counted] {
				r.countNext(row, block)
				settled = true
			}
			if row.admitted && !row.finished && row.counted >= row.to {
				r.finish(row)
			}
		}
	}
}

// countNext counts the next block of a row, which may halt its lock.
func (r *underway) countNext(row *rowRun, block *Tally) {
	place := row.counted
	halts, ranNow := row.halts[place]
	delete(row.halts, place)
	delete(row.waiting, place)
	row.count(place, block)
	row.counted += block.Ran
	if halts {
		row.to = row.counted // the block itself says why the row ends
		r.halt(row.Implementation)
	} else if ranNow && r.neverStarts(row.Row, block) { // a resumed campaign goes on
		r.halt(row.Implementation)
	}
}

// due reports whether the next seeds of a row can be counted. Those that began before them are counted first if they
// can end the row: any seed in a search, and otherwise those of its lock.
func (r *underway) due(row *rowRun) bool {
	earlier := func(other *rowRun) bool {
		return (r.Until != nil || other.Implementation == row.Implementation) && other.counted < other.to &&
			r.rank(other, other.counted).before(r.rank(row, row.counted))
	}
	return row.counted < row.to && r.counts(row, row.counted) && !slices.ContainsFunc(r.rows, earlier)
}

// isAnswered reports whether all blocks of a row have come back, counted or not.
func (row *rowRun) isAnswered() bool {
	place := row.counted
	for place < row.to && row.waiting[place] != nil {
		place += row.waiting[place].Ran
	}
	return place >= row.to
}

// finish judges a row. Blocks that still wait for one before them count as well, if the campaign was broken off.
func (r *underway) finish(row *rowRun) {
	for _, place := range slices.Sorted(maps.Keys(row.waiting)) {
		if place < row.to && r.counts(row, place) {
			row.count(place, row.waiting[place])
		}
	}
	row.countHeld()
	row.waiting = nil
	row.inOrder()
	row.finished = true
	row.Judgement = judge(row.Row)
	if row.Judgement.Conclusion != AsExpected {
		r.failed++
	}
	if row.Interrupted && row.Judgement.Conclusion > AsExpected && row.Judgement.Conclusion <= Inconclusive {
		r.cutOff++
	}
	if row.hasViolation() {
		r.violated++
	}
	r.tell(row.Row)
}

func (r *underway) tell(finished *Row) {
	if r.Progress != nil {
		now := r.progress()
		now.Finished = finished
		r.Progress(now)
	}
}

func (row *rowRun) hasViolation() bool {
	return slices.ContainsFunc(row.Properties, func(p tally.Property) bool { return p.Violated > 0 })
}

// progress is asked after each block, so it reads only the tallies that can have changed.
func (r *underway) progress() Progress {
	violated, failing := r.violated, r.failed-r.cutOff
	for _, row := range r.rows {
		if !row.finished && row.Ran > 0 && row.hasViolation() {
			violated++
			if row.failing() {
				failing++
			}
		}
	}
	return Progress{Done: r.done, All: r.all, Violated: violated, Failing: failing, Workers: r.workers}
}

// end judges the rows that are not finished and leaves out those that do not count any more.
func (r *underway) end(interrupted bool) []*Row {
	var rows []*Row
	failed := 0
	for _, row := range r.rows {
		if row.Catch != nil && !r.counts(row, row.Catch.Place-1) {
			row.Catch = nil // it came back before one whose turn was earlier
		}
		if r.MostFailures > 0 && failed >= r.MostFailures { // it is as if none of its seeds had been run
			row.Row = &Row{
				Scenario: row.Scenario, Implementation: row.Implementation, Expectation: row.Expectation, Stated: row.Stated,
				Transport: row.Transport, Seeds: row.Seeds, Shard: row.Shard, Known: row.Known, LeftOut: true,
				Locks: row.Locks, Accepted: row.Accepted,
			}
			row.Judgement = judge(row.Row)
		} else if !row.finished {
			row.Interrupted = interrupted && !row.isAnswered()
			r.finish(row)
		}
		if row.Judgement.Conclusion != AsExpected {
			failed++
		}
		rows = append(rows, row.Row)
	}
	return rows
}
