package campaign

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/heap"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// task is what a worker is to run: a block of seeds, one after the other.
type task struct {
	Row            int              `json:"row"`
	Place          int              `json:"place"`              // of the first seed among those of its row, from 0
	Scenario       string           `json:"scenario,omitempty"` // the text of its file
	Implementation string           `json:"implementation"`
	Transport      runner.Transport `json:"transport"`
	Strategies     []string         `json:"strategies,omitempty"` // each seed has one, by its number
	Seeds          scenarios.Seeds  `json:"seeds,omitempty"`
	Twice          bool             `json:"twice,omitempty"`
	Oversleep      bool             `json:"oversleep,omitempty"`
	Brief          bool             `json:"brief,omitempty"`
	Until          []runner.Wanted  `json:"until,omitempty"`    // the first seed that shows one of these ends the block
	Measured       bool             `json:"measured,omitempty"` // the figures of the one seed are wanted
	// WholeFlood is that of runner.Setup.
	WholeFlood bool `json:"whole_flood,omitempty"`
	// Named has each failing seed named after its defect. Those that an entry names do not end the block.
	Named   bool               `json:"named,omitempty"`
	Entries []impl.KnownDefect `json:"entries,omitempty"`
	// FailOn is the level below which a defect does not end the block either.
	FailOn severity.Level `json:"fail_on,omitempty"`
	// Loops have hung earlier workers, see lockcode.ExpectLoops.
	Loops []string `json:"loops,omitempty"`
	// Each of these asks for one operation of package runner in place of a block. Such a task has no Seeds.
	Run     *runner.Setup         `json:"run,omitempty"`
	Record  *runner.Setup         `json:"record,omitempty"`
	Survey  *runner.SurveyRequest `json:"survey,omitempty"`
	Explore *runner.Exploration   `json:"explore,omitempty"`
	// Observed asks for the observation of a Record in place of its history. That task has a Scenario too.
	Observed *observed `json:"observed,omitempty"`
}

// part is a part of the block, by the places in it.
func (t task) part(from, to int) task {
	t.Place, t.Seeds = t.Place+from, t.Seeds.Part(from, to)
	return t
}

// goesOnAfter reports whether the seeds that follow one with a defect are still wanted.
func (t task) goesOnAfter(d Defect) bool {
	return t.Named && (t.Until == nil || t.accepts(d) || d.Severity.Below(t.FailOn))
}

// accepts is Row.Accepts in a worker.
func (t task) accepts(d Defect) bool {
	return slices.ContainsFunc(t.Entries, func(k impl.KnownDefect) bool { return k.Name == d.Name })
}

// strategyOf is the strategy with which a seed is run: always the same, whatever other seeds are.
func strategyOf(seed uint64, strategies []string) string {
	n := uint64(len(strategies))
	if n == 0 {
		return ""
	}
	return strategy.ForSeed(strategies[(seed+n-1)%n], seed)
}

// block is the result of a block, as a journal keeps it.
type block struct {
	Row   int `json:"row"`
	Place int `json:"place"`
	Tally
}

// answer answers a task.
type answer struct {
	block
	Catch   *Catch           `json:"catch,omitempty"`   // where the block ended early
	Result  checker.Result   `json:"result,omitempty"`  // of all that the lock guarantees, if it was measured
	Summary *measure.Summary `json:"summary,omitempty"` // if it was measured
	Probed  []string         `json:"probed,omitempty"`  // what only the recovery check of that run has shown
	Reply   *reply           `json:"reply,omitempty"`   // to a single operation
	Spent   bool             `json:"spent,omitempty"`   // the process ends with this answer, see mostLeft
	// Halt says that the lock crashed or hung the worker. The block ended there, and the lock gets no further seeds.
	Halt bool `json:"halt,omitempty"`
	// Crash is the reason for Halt, if another worker may go on with the next seed.
	Crash *lockcode.Crash `json:"crash,omitempty"`
	// Workers is how many work for a queue by now. It answers nothing.
	Workers *int `json:"workers,omitempty"`
	// Confirmed says that the worker repeats its failures in a new process, see Worker.Afresh.
	Confirmed bool `json:"confirmed,omitempty"`

	took time.Duration
}

// ServeWorker is what a worker process does: it runs the tasks that come in until in ends. Every task gets its answer;
// an error means that the other side cannot be talked to.
func ServeWorker(in io.Reader, out io.Writer) error {
	_, err := NewWorker(in, out).Serve("")
	return err
}

// Worker runs the tasks that another process sends.
type Worker struct {
	// AfterRun is set by a worker that runs user code, and is called after each run. Such a worker announces each seed on
	// its standard error, so that its death is attributed to that seed.
	AfterRun func()
	// Afresh is set by a worker whose locks live in another process. It calls run with a new such process, in which the
	// first seed of each failure is repeated.
	Afresh func(run func()) error
	// Locks are those that it can run; nil = the catalogue of this program.
	Locks *runner.Locks

	tasks   *json.Decoder
	results *json.Encoder
	performer
	left   *task  // it is for a lock that was not at hand
	leftBy string // the lock that was, when it came
}

// mostLeft is how many goroutines earlier runs may leave in a worker. A world that could not be ended keeps its memory,
// and each look at the stacks of all goroutines takes longer.
const mostLeft = 500

// NewWorker returns a worker that reads tasks from in and writes results to out. It sets the pace of this
// process's garbage collector.
func NewWorker(in io.Reader, out io.Writer) *Worker {
	heap.Pace()
	return &Worker{tasks: json.NewDecoder(in), results: json.NewEncoder(out), performer: newPerformer()}
}

// Serve runs tasks until there are no more. In a program whose tests describe locks, lock is the one of the test that
// is running: Serve returns early, with more set, when the next task is for that of another test.
func (w *Worker) Serve(lock string) (more bool, err error) {
	for {
		t := w.left
		if t == nil {
			t = &task{}
			if err := w.tasks.Decode(t); errors.Is(err, io.EOF) {
				return false, nil
			} else if err != nil {
				return false, fmt.Errorf("worker: a task cannot be read: %w", err)
			}
		}
		if w.left = nil; lock != "" && t.Implementation != lock && ofTest(w.Locks, t.Implementation) && w.leftBy != lock {
			w.left, w.leftBy = t, cmp.Or(w.leftBy, lock)
			return true, nil
		}
		w.leftBy = ""
		w.afterRun, w.afresh = w.AfterRun, w.Afresh
		lockcode.ExpectLoops(t.Loops)
		a := w.perform(w.Locks, *t)
		a.Spent, a.Confirmed = a.Halt || runtime.NumGoroutine() > mostLeft, w.Afresh != nil
		if err := w.results.Encode(a); err != nil {
			return false, fmt.Errorf("worker: a result cannot be written: %w", err)
		} else if a.Spent {
			return false, nil
		}
	}
}
