package campaign

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/pipe/answers"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// workerMode is the environment variable by which a test starts this test binary as a worker. It says how that is to
// behave.
const workerMode = "PICKLOCK_TEST_WORKER"

// TestWorkerProcess is no test: it is what a worker process of the tests below runs.
func TestWorkerProcess(t *testing.T) {
	mode := os.Getenv(workerMode)
	if file, once := strings.CutPrefix(mode, "be killed once "); once {
		if os.Remove(file) == nil {
			_, _ = bufio.NewReader(os.Stdin).ReadString('\n')
			self, _ := os.FindProcess(os.Getpid())
			_ = self.Kill()
		}
		mode = "serve"
	}
	if file, once := strings.CutPrefix(mode, "die once "); once {
		if os.Remove(file) == nil {
			dieAtSeed(3)
		}
		mode = "serve"
	}
	switch mode {
	case "":
		t.Skip("it is run by other tests, as a process of its own")
	case "serve":
		fmt.Print("a package talks while it is initialized")
		if err := ServeWorker(os.Stdin, answers.Writer); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	case "serve with much left over":
		for range mostLeft {
			go func() { select {} }()
		}
		if err := ServeWorker(os.Stdin, answers.Writer); err != nil {
			os.Exit(1)
		}
	case "die at seed 3":
		dieAtSeed(3)
	case "die at seed 400":
		dieAtSeed(400)
	case "be a queue":
		beQueue(1000)
	case "be a queue that dies":
		beQueue(20)
	case "be a queue that dies at once":
		fmt.Fprintln(os.Stderr, "no room left")
		beQueue(0)
	case "never answer":
		_, _ = io.Copy(io.Discard, os.Stdin)
	case "die at once":
		fmt.Fprintln(os.Stderr, "a lock talks\nfatal error: nobody knows\nand more")
		os.Exit(3)
	case "talk nonsense":
		bufio.NewReader(os.Stdin).ReadString('\n')
		fmt.Fprintln(answers.Writer, "nonsense")
	}
	os.Exit(0)
}

// dieAtSeed works until it is given a seed.
func dieAtSeed(seed uint64) {
	tasks, results, here := json.NewDecoder(os.Stdin), json.NewEncoder(answers.Writer), newPerformer()
	for {
		var next task
		if tasks.Decode(&next) != nil {
			return
		}
		if first := next.Seeds[0]; first.First <= seed && seed <= first.Last {
			fmt.Fprintln(os.Stderr, "fatal error: all goroutines are asleep\nand more")
			os.Exit(2)
		}
		results.Encode(here.perform(nil, next))
	}
}

// beQueue answers the tasks of a queue, each twice, and dies after so many.
func beQueue(most int) {
	tasks, answers, here := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout), newPerformer()
	workers := 2
	answers.Encode(answer{Workers: &workers})
	for range most {
		var next task
		if tasks.Decode(&next) != nil || next.Seeds == nil {
			return
		}
		answers.Encode(here.perform(nil, next))
		answers.Encode(here.perform(nil, next))
	}
	os.Exit(1)
}

// testQueue is a queue that this test binary is.
func testQueue(mode string) Workers {
	return Workers{Queue: func() *exec.Cmd { return testWorkers(1, mode).Command(context.Background()) }}
}

// TestQueue checks that a campaign comes to the same when its blocks are run elsewhere, also if the queue dies now and
// then, and that a hunt ends at once.
func TestQueue(t *testing.T) {
	long.ForChange(t)
	run := func(workers Workers) []*Row {
		c := testCampaign(t, workers, calm)
		c.Seeds = scenarios.SeedsUpTo(60)
		return runCampaign(t, c)
	}
	rows := run(testWorkers(1, "serve"))
	for _, mode := range []string{"be a queue", "be a queue that dies"} {
		got := run(testQueue(mode))
		if diff := cmp.Diff(rows, got, cmpopts.IgnoreFields(Row{}, "Scenario", "Expectation")); diff != "" {
			t.Errorf("%s: it comes to something else (-here +there):\n%s", mode, diff)
		}
	}
	h := &Campaign{
		Scenarios: []*scenarios.Scenario{mustLoad(t, "dead-record")}, Implementations: []string{"redis/getset"},
		Seeds: scenarios.SeedsUpTo(1e9), Until: []runner.Wanted{{}}, Workers: testQueue("be a queue"),
	}
	if rows, err := h.Run(t.Context()); err != nil || rows[0].Catch == nil || rows[0].Catch.Place != rows[0].Ran {
		t.Errorf("the hunt ends with %+v, %v", rows, err)
	}
	h.Workers = testQueue("die at once")
	if _, err := h.Run(t.Context()); err == nil || err.Error() != "the queue cannot be used: fatal error: nobody knows" {
		t.Errorf("a queue that is of no use: %v", err)
	}
	h.Workers = testQueue("be a queue that dies at once")
	want := "the queue cannot be used: 5 times in a row it has ended without a result: no room left"
	if _, err := h.Run(t.Context()); err == nil || err.Error() != want {
		t.Errorf("a queue that ends as soon as it is ready: %v, want %s", err, want)
	}
}

// testWorkers are processes of this test binary.
func testWorkers(number int, mode string) Workers {
	return Workers{
		Number: number,
		Command: func(ctx context.Context) *exec.Cmd {
			c := exec.CommandContext(ctx, os.Args[0], "-test.run=^TestWorkerProcess$")
			c.Env = append(os.Environ(), workerMode+"="+mode, "GOMAXPROCS=1")
			return c
		},
	}
}

// testCampaign runs the scenarios whose text is given, with 12 seeds each.
func testCampaign(t *testing.T, workers Workers, texts ...string) *Campaign {
	t.Helper()
	c := &Campaign{Seeds: scenarios.SeedsUpTo(12), Workers: workers}
	for i, text := range texts {
		s, err := scenarios.Parse(fmt.Sprintf("scenario-%d.yaml", i), []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		c.Scenarios = append(c.Scenarios, s)
	}
	return c
}

func runCampaign(t *testing.T, c *Campaign) []*Row {
	t.Helper()
	rows, err := c.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// calm is a scenario in which nothing goes wrong.
const calm = `
name: calm
lock: {lease: 1s}
clients: 2
program:
  others: [lock, work 10ms..50ms, write, unlock, wait 10ms..50ms, repeat 3]
heal: 500ms
until: 2s
grace: 1s
implementations:
  redis/setnx-px: {}
  redis/getset-repaired: {}
`

// withFault is calm with a fault.
func withFault(fault string) string {
	return strings.Replace(calm, "heal:", "faults: |\n  "+fault+"\nheal:", 1)
}

func deadRecord(t *testing.T) string {
	t.Helper()
	text, err := scenarios.LibraryText("dead-record")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestCampaign checks that what a campaign counts does not depend on the number of workers.
func TestCampaign(t *testing.T) {
	long.SkipUnderRace(t)
	var want []*Row
	for _, number := range []int{1, 3} {
		c := testCampaign(t, testWorkers(number, "serve"), calm, deadRecord(t))
		c.Seeds = scenarios.SeedsUpTo(30)
		seeds, finished := 0, 0
		c.Progress = func(p Progress) {
			seeds = p.Done
			if p.Finished != nil {
				finished++
			}
		}
		rows := runCampaign(t, c)
		if seeds != 30*len(rows) || finished != len(rows) {
			t.Errorf("%d workers told of %d seeds and %d rows, want %d and %d", number, seeds, finished, 30*len(rows), len(rows))
		}
		for _, row := range rows {
			if row.Judgement.Conclusion != AsExpected && row.Expectation.Find == nil {
				t.Errorf("%s, %s: %+v", row.Scenario.Name, row.Implementation, row.Judgement)
			}
			if row.Ran != 30 || row.Hash == 0 {
				t.Errorf("%s, %s: %d seeds, hash %x", row.Scenario.Name, row.Implementation, row.Ran, row.Hash)
			}
		}
		if want == nil {
			want = rows
			continue
		}
		if diff := cmp.Diff(want, rows, cmpopts.IgnoreFields(Row{}, "Scenario", "Expectation")); diff != "" {
			t.Errorf("%d workers count differently than one (-one +more):\n%s", number, diff)
		}
	}
	if first, found := want[2].firstOf("R1"); !found || want[2].Implementation != "redis/getset" {
		t.Errorf("R1 is not found in dead-record: %+v, %+v", first, want[2])
	}
}

// TestSpentWorker checks that another process takes the place of one in which earlier runs have left too much.
func TestSpentWorker(t *testing.T) {
	run := func(workers Workers) []*Row {
		c := testCampaign(t, workers, calm)
		c.Seeds = scenarios.SeedsUpTo(2) // each start takes its time
		return runCampaign(t, c)
	}
	want := run(testWorkers(1, "serve"))
	workers := testWorkers(1, "serve with much left over")
	command, started := workers.Command, 0
	workers.Command = func(ctx context.Context) *exec.Cmd {
		started++
		return command(ctx)
	}
	rows := run(workers)
	if started < len(rows) {
		t.Errorf("%d processes for %d rows, each of them at least one task", started, len(rows))
	}
	if diff := cmp.Diff(want, rows, cmpopts.IgnoreFields(Row{}, "Scenario", "Expectation")); diff != "" {
		t.Errorf("one worker, and one after the other (-one +more):\n%s", diff)
	}
}

// TestTurns checks that a campaign ends with the first violation in the order in which rows take turns, whatever
// workers there are.
func TestTurns(t *testing.T) {
	for _, workers := range []int{1, 3} {
		c := testCampaign(t, testWorkers(workers, "serve"), calm, deadRecord(t), calm)
		c.Implementations, c.Until, c.Seeds = []string{"redis/getset"}, []runner.Wanted{{}}, scenarios.SeedsUpTo(50)
		rows := runCampaign(t, c)
		found := FirstCatch(rows)
		if found != rows[1] || found.Catch.Place < 2 {
			t.Fatalf("%d workers: found by %+v", workers, found)
		}
		if got, want := rows[0].Ran+rows[1].Ran+rows[2].Ran, 3*found.Catch.Place-1; got != want {
			t.Errorf("%d workers: %d seeds until then, want %d", workers, got, want)
		}
	}
}

// TestCampaignHashIsOfSeeds checks that the hash of a row tells the seeds apart and their order.
func TestCampaignHashIsOfSeeds(t *testing.T) {
	hash := func(seeds scenarios.Seeds) uint64 {
		c := testCampaign(t, testWorkers(1, "serve"), calm)
		c.Seeds = seeds
		return runCampaign(t, c)[0].Hash
	}
	apart := scenarios.Seeds{{First: 1, Last: 1}, {First: 3, Last: 3}}
	if one, other := hash(scenarios.SeedsUpTo(2)), hash(apart); one == other {
		t.Errorf("other seeds have the same hash %x", one)
	}
	one, two := Tally{Ran: 1, Hash: 1}, Tally{Ran: 1, Hash: 2}
	turned := two
	turned.join(&one)
	if one.join(&two); one.Hash == turned.Hash {
		t.Error("the order of seeds does not matter")
	}
}

// TestCampaignTwice checks that running every seed twice finds no difference where there is none.
func TestCampaignTwice(t *testing.T) {
	c := testCampaign(t, testWorkers(2, "serve"), calm)
	c.Twice = true
	for _, row := range runCampaign(t, c) {
		if row.Judgement.Conclusion != AsExpected {
			t.Errorf("%s: %+v", row.Implementation, row.Judgement)
		}
	}
}

// TestFaultThatNeverStrikes checks that a search whose fault did not bite is no pass.
func TestFaultThatNeverStrikes(t *testing.T) {
	c := testCampaign(t, testWorkers(1, "serve"),
		withFault("pause c1 for 100ms on c1 after GETSET"), withFault("pause c1 for 100ms on c1 before EVAL"),
		withFault("maybe 1/2 pause c1 for 100ms at 50ms"))
	c.Implementations = []string{"redis/setnx-px"}
	rows := runCampaign(t, c)
	if got := rows[0].Judgement; got.Conclusion != Inconclusive ||
		!strings.Contains(got.Reasons[0].Text, "never injected") {
		t.Errorf("a fault that cannot strike: %+v", got)
	}
	if got := rows[1].Faults[0]; got.Planned != 12 || got.Struck != 12 {
		t.Errorf("a fault that always strikes: %+v", got)
	}
	if got := rows[2].Faults[0]; got.Planned == 0 || got.Planned == 12 || got.Struck != got.Planned {
		t.Errorf("a fault with odds: %+v", got)
	}
}

// TestCampaignConfirms checks that the first seed of a row is run again and the first one that shows something, also
// when its block comes a second time or after a later one, and that a seed whose second run is another one is told of.
func TestCampaignConfirms(t *testing.T) {
	long.SkipUnderRace(t)
	c := testCampaign(t, Workers{}, calm)
	r, err := c.begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if first, _ := r.next(); !first.Twice {
		t.Error("the first seed is not run again")
	}
	if second, _ := r.next(); second.Twice {
		t.Error("the second seed is run again")
	}
	here := newPerformer()
	for _, test := range []struct {
		seed      uint64
		mechanism string
		isNew     bool
	}{
		{5, "R1", true},
		{6, "R1", false},
		{6, "R2", true},
		{5, "R1", true},
		{3, "", false},
		{4, "R1", true},
		{5, "R1", false},
	} {
		one := Tally{}
		if test.mechanism != "" {
			one.Mechanisms = []tally.Mechanism{{Number: test.mechanism}}
		}
		if got := here.isNew(runner.Setup{Seed: test.seed}, &one); got != test.isNew {
			t.Errorf("seed %d with %q is new: %v", test.seed, test.mechanism, got)
		}
	}
	row := r.rows[0].Row
	row.join(&Tally{Ran: 1, Unstable: remark(5, "")})
	if got := judge(row).Conclusion; got != NotDeterministic {
		t.Errorf("the conclusion is %q", got)
	}
}

// TestWorkerDies checks that a worker takes one seed with it and no more.
func TestWorkerDies(t *testing.T) {
	long.ForChange(t)
	for _, number := range []int{1, 2} {
		c := testCampaign(t, testWorkers(number, "die at seed 3"), calm)
		c.Implementations = []string{"redis/setnx-px"}
		row := runCampaign(t, c)[0]
		want := "the worker process ended: exit status 2: fatal error: all goroutines are asleep"
		if diff := cmp.Diff(remark(3, want), row.Failures); diff != "" {
			t.Errorf("%d workers: other failures than seed 3:\n%s", number, diff)
		}
		if row.Ran != 12 || row.Properties[0].Holds != 11 || row.Judgement.Conclusion != Broken {
			t.Errorf("%d workers: %d seeds, %+v, %v", number, row.Ran, row.Properties[0], row.Judgement)
		}
	}
	mark := filepath.Join(t.TempDir(), "alive")
	if err := os.WriteFile(mark, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	c := testCampaign(t, testWorkers(1, "die once "+mark), calm)
	if row := runCampaign(t, c)[0]; row.Ran != 12 || row.Failures.Seeds != 0 {
		t.Errorf("somebody has killed a worker: %d seeds, %+v", row.Ran, row.Failures)
	}
	c = testCampaign(t, testWorkers(2, "die at seed 400"), calm)
	c.Implementations, c.Seeds = []string{"redis/setnx-px"}, scenarios.SeedsUpTo(1000)
	row := runCampaign(t, c)[0]
	if row.Ran != 1000 || row.Failures.Seeds != 1 || row.Failures.First[0].Seed != 400 || row.Properties[0].Holds != 999 {
		t.Errorf("in a block: %d seeds, %+v, %+v", row.Ran, row.Failures, row.Properties[0])
	}
}

func TestKilledWorkerCostsAComparisonNothing(t *testing.T) {
	mark := filepath.Join(t.TempDir(), "alive")
	if err := os.WriteFile(mark, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	workers := testWorkers(1, "be killed once "+mark)
	c := &Comparison{Workers: workers}
	entrant := Entrant{Scenario: testCampaign(t, workers, calm).Scenarios[0], Implementation: "redis/setnx-px"}
	var seed uint64
	var failures []string
	err := c.Observe(t.Context(), func() (trial.Trial, bool) {
		seed++
		note := func(seen *trial.Result) { failures = append(failures, seen.Failure) }
		return trial.Trial{Setup: c.Setup(entrant, seed), Then: note}, seed <= 2
	})
	if _, alive := os.Stat(mark); err != nil || alive == nil || !slices.Equal(failures, []string{"", ""}) {
		t.Errorf("got %q and %v; the mark gives %v", failures, err, alive)
	}
}

// TestWorkerUseless checks that a campaign ends although no worker does anything.
func TestWorkerUseless(t *testing.T) {
	for mode, want := range map[string]string{
		"die at once":   "exit status 3: fatal error: nobody knows",
		"talk nonsense": "its output is malformed",
	} {
		c := testCampaign(t, testWorkers(1, mode), calm)
		c.Implementations, c.Seeds = []string{"redis/setnx-px"}, scenarios.SeedsUpTo(3)
		row := runCampaign(t, c)[0]
		if row.Failures.Seeds != 3 || !strings.Contains(row.Failures.First[0].Text, want) {
			t.Errorf("%s: the failures are %+v", mode, row.Failures)
		}
	}
	c := testCampaign(t, Workers{Command: func(ctx context.Context) *exec.Cmd {
		return exec.CommandContext(ctx, filepath.Join(t.TempDir(), "nothing"))
	}}, calm)
	if _, err := c.Run(t.Context()); err == nil || !strings.Contains(err.Error(), "a worker process cannot be started") {
		t.Errorf("without a program the error is %v", err)
	}
}

// TestCampaignInterrupted checks that an interrupt ends the work and keeps what was done.
func TestCampaignInterrupted(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	c := testCampaign(t, testWorkers(2, "serve"), calm)
	c.Progress = func(p Progress) {
		if p.Done == 5 {
			interrupt()
		}
	}
	rows, err := c.Run(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if row := rows[0]; row.Ran < 5 || row.Ran > 11 || !row.Interrupted || row.Judgement.Conclusion != Inconclusive {
		t.Errorf("the row at work: %d seeds, %+v", row.Ran, row.Judgement)
	}
	if row := rows[1]; row.Ran != 0 || row.Judgement.Conclusion != NothingRan {
		t.Errorf("the next row: %d seeds, %+v", row.Ran, row.Judgement)
	}
	if got := Conclude(rows); got != Inconclusive {
		t.Errorf("the campaign concludes to %q", got)
	}
}

// TestCampaignEnough checks that no seed is begun once it is enough, and that those begun are judged.
func TestCampaignEnough(t *testing.T) {
	enough := make(chan struct{})
	c := testCampaign(t, testWorkers(1, "serve"), calm)
	c.Enough = enough
	c.Progress = func(p Progress) {
		if p.Done == 5 && p.Finished == nil {
			close(enough)
		}
	}
	rows := runCampaign(t, c)
	const ahead = 2 // one seed that runs and one that waits
	if ran := rows[0].Ran + rows[1].Ran; ran < 5 || ran > 5+ahead {
		t.Errorf("%d seeds were run, want those that were begun before 5 were done", ran)
	}
	for _, row := range rows {
		if !row.EndedEarly || row.Judgement.Conclusion != AsExpected {
			t.Errorf("%s: ended early: %v, %+v", row.Implementation, row.EndedEarly, row.Judgement)
		}
	}
}

func TestDefaultSeeds(t *testing.T) {
	for _, test := range []struct {
		find []scenarios.MustFind
		want string
	}{
		{nil, "1-20"},
		{[]scenarios.MustFind{{What: "R1", Within: 5}}, "1-20"},
		{[]scenarios.MustFind{{What: "R1", Within: 50}, {What: "R2", Within: 200}, {What: "liveness", Within: 100}}, "1-200"},
	} {
		s, e := scenarios.Scenario{Seeds: 20}, scenarios.Expectation{Find: test.find}
		if got := s.DefaultSeeds(e).String(); got != test.want {
			t.Errorf("DefaultSeeds(%v) = %s, want %s", test.find, got, test.want)
		}
	}
}

// TestCampaignRows checks what is run of what.
func TestCampaignRows(t *testing.T) {
	c := testCampaign(t, Workers{}, calm)
	c.Implementations = []string{"redis/getset", "redis/setnx-px"}
	rows, err := c.rows()
	if err != nil || len(rows) != 2 || rows[0].Stated || !rows[1].Stated {
		t.Errorf("the rows are %+v, %v", rows, err)
	}
	c.Scenarios[0].TimeServer = false
	if _, err := c.rows(); err == nil || !strings.Contains(err.Error(), "time server") {
		t.Errorf("without a time server the error is %v", err)
	}
	c.Implementations = []string{"redis/nothing"}
	if _, err := c.rows(); err == nil || !strings.Contains(err.Error(), "redis/nothing") {
		t.Errorf("an unknown implementation: the error is %v", err)
	}
}

func mustLoad(t *testing.T, word string) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.Load(word)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestHunt checks that a hunt finds the first seed, however many look for it.
func TestHunt(t *testing.T) {
	long.ForChange(t)
	s := mustLoad(t, "dead-record")
	prey := func(property, by string) []runner.Wanted {
		t.Helper()
		wanted, err := Prey(s, "redis/getset", property, by)
		if err != nil {
			t.Fatal(err)
		}
		return wanted
	}
	hunt := func(number int, change func(*Campaign)) *Row {
		t.Helper()
		h := &Campaign{
			Scenarios: []*scenarios.Scenario{s}, Implementations: []string{"redis/getset"}, Seeds: scenarios.SeedsUpTo(50),
			Until: prey("", ""), Strategies: Portfolio(s, "redis/getset"), Workers: testWorkers(number, "serve"),
		}
		if change != nil {
			change(h)
		}
		return runCampaign(t, h)[0]
	}
	alone := hunt(1, nil)
	one := alone.Catch
	if one == nil || alone.Ran != int(one.Seed) {
		t.Fatalf("one worker: %+v after %d seeds", one, alone.Ran)
	}
	for range 3 {
		if more := hunt(4, nil); *more.Catch != *one || more.Hash != alone.Hash {
			t.Errorf("four workers find %+v (%x), one finds %+v (%x)", more.Catch, more.Hash, one, alone.Hash)
		}
	}
	from := hunt(2, func(h *Campaign) { h.Seeds = scenarios.Seeds{{First: one.Seed, Last: 50}} })
	if from.Catch.Seed != one.Seed || from.Ran != 1 {
		t.Errorf("from there on it finds seed %d after %d", from.Catch.Seed, from.Ran)
	}
	if stuck := hunt(2, func(h *Campaign) { h.Until = prey("", "R18") }); stuck.Catch != nil {
		t.Errorf("R18 is found in a scenario whose time server is well")
	}
	order := prey(string(checker.Linearizability), "")
	if first := hunt(2, func(h *Campaign) { h.Until = order }).Catch; first.Seed > one.Seed {
		t.Errorf("linearizability breaks first in seed %d, after the overlap of seed %d", first.Seed, one.Seed)
	}
	outcome, err := runner.Run(new(testing.T), runner.Setup{
		Scenario: s, Implementation: "redis/getset", Seed: one.Seed, Strategy: one.Strategy,
	})
	if err != nil || outcome.Hash != one.Hash {
		t.Fatalf("seed %d runs differently here: %v", one.Seed, err)
	}
	if choice, ok := outcome.Find(prey("", "")...); !ok || choice.Finding == nil || choice.Finding.Mechanism.Ref != "R1" {
		t.Errorf("what the scenario is about is not chosen: %+v", choice)
	}
	if choice, ok := outcome.Find(prey("", "R18")...); ok {
		t.Errorf("something else than R18 is chosen: %+v", choice)
	}
	sound := hunt(2, func(h *Campaign) { h.Implementations = []string{"redis/setnx-px"} })
	if sound.Catch != nil || sound.Ran != 50 || sound.Judgement.Conclusion != AsExpected {
		t.Errorf("a sound lock: %+v, %+v", sound, sound.Judgement)
	}
}

func TestPreyErrors(t *testing.T) {
	s := mustLoad(t, "dead-record")
	for _, test := range []struct{ property, by, want string }{
		{"", "R99", `no bug pattern is named "R99"`},
		{"peace", "", `no property is named "peace"`},
	} {
		_, err := Prey(s, "redis/getset", test.property, test.by)
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("the error is %v, want %s", err, test.want)
		}
	}
}

// TestServeWorker checks the answers to tasks that make no sense.
func TestServeWorker(t *testing.T) {
	var out strings.Builder
	in := `{"row":1,"place":0,"implementation":"redis/getset","transport":"direct","seeds":[{"First":1,"Last":1}]}
{"row":2,"place":0,"scenario":"name: 7x!","implementation":"redis/getset","seeds":[{"First":1,"Last":1}]}
`
	if err := ServeWorker(strings.NewReader(in), &out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`scenario.yaml:1:1: name \"\"`, "scenario.yaml:1:7: name"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the answers do not hold %q:\n%s", want, out.String())
		}
	}
	if err := ServeWorker(strings.NewReader("nonsense"), &out); err == nil {
		t.Error("nonsense is taken for a task")
	}
}
