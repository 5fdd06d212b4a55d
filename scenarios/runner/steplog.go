package runner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/scenarios/internal/survey"
	"github.com/picklock-dev/picklock/sim"
)

// mostLogged ends a base run in which a machine polls without a pause.
const mostLogged = 3000

// stepLog follows the actor of a base run. A nil log records nothing.
type stepLog struct {
	lines plan.StepKind // see Enumeration.Lines
	// witness, if set, sees the messages of the run.
	witness sim.Witness

	requests []loggedRequest
	counts   map[requestPlace]int
	sites    []loggedSite
	others   int // requests of the other machines
}

// requestPlace is what the trigger of a fault counts.
type requestPlace struct {
	role  faults.Call
	place int64
}

type loggedRequest struct {
	server, trigger string
	left            time.Duration
	after           int // so many events of the history
	commands        [][]string
}

type loggedSite struct {
	line  string
	at    time.Duration
	after int
}

func (l *stepLog) full() bool { return max(len(l.requests), l.others) > mostLogged }

// follow adds the witness to a run, and notes the lines at which the actor's threads can stall.
func (l *stepLog) follow(r *run) {
	if l != nil && l.witness != nil {
		r.world.AddWitness(l.witness)
	}
	if l == nil || l.lines == 0 {
		return
	}
	seen, node := map[loggedSite]bool{}, r.world.Node(plan.Actor)
	lane := uint64(0) // before the calls of its instant; the released cases of jobs and loops depend on that
	if l.lines == plan.LineStep {
		lane = laneOf(0)
	}
	node.Preempt(func(line string) time.Duration {
		node.Process().Do(lane, func() {
			site := loggedSite{line: line, after: len(r.recorder.history.Events)}
			if !seen[site] && r.world.Now() >= 0 {
				seen[site] = true
				l.sites = append(l.sites, loggedSite{line, r.world.Now(), site.after})
			}
		})
		return 0
	})
}

// sends numbers a request as the injector does.
func (l *stepLog) sends(r *run, request requests.Request, m *sim.Message) {
	if l == nil || request.Role == 0 {
		return
	} else if request.Client != plan.Actor {
		l.others++
		return
	}
	if l.counts == nil {
		l.counts = map[requestPlace]int{}
	}
	own := requestPlace{request.Role, max(request.Place, 1)}
	for role := faults.Acquire; role <= faults.Query; role++ {
		if role.Covers(own.role) {
			l.counts[requestPlace{role, own.place}]++
		}
	}
	logged := loggedRequest{
		server: request.Server, trigger: fmt.Sprintf("%v #%d", own.role, l.counts[own]), left: request.Left,
		after: len(r.recorder.history.Events),
	}
	if own.place > 1 {
		logged.trigger = fmt.Sprintf("request #%d of %s", own.place, logged.trigger)
	}
	for _, args := range m.Requests() {
		logged.commands = append(logged.commands, slices.Clone(args))
	}
	l.requests = append(l.requests, logged)
}

// steps lists what the actor did, in order and with repetitions.
func (l *stepLog) steps(rec *recording) (all []survey.Step) {
	tl := checker.NewTimeline(rec.History)
	joined := ledger.Join(tl.History, tl.Calls(), tl.Header.Lock, tl.IsMutex(), rec.Outcome.Evidence)
	states := statesOf(rec.History)
	add := func(step plan.Step, after int, id survey.Identity) {
		state := states[after]
		step.Phase, step.InCall = state.phase, state.inCall
		if !state.inCall && state.phase != plan.DuringWork {
			step.Returned = state.returned
		}
		step.Behind = step.Phase == plan.BeforeWork && step.Begin < state.heldUntil
		step.Leased = slices.ContainsFunc(joined.State(step.End), func(v *ledger.Version) bool {
			return v.Value.Deadline != 0 && v.Writer.Client == plan.Actor && joined.MayBeLock(v)
		})
		id.Phase, id.Behind = step.Phase, step.Behind
		id.Waited = step.Phase == plan.BeforeWork && !step.Behind && len(all) > 0 && all[0].Behind
		if step.Kind == plan.LineStep && id.Waited { // a waiter stalls each time that it reaches the line
			id.Behind, id.Waited = true, false
		}
		all = append(all, survey.Step{Step: step, Identity: id})
	}
	sent := map[time.Duration][]*ledger.Entry{}
	for _, e := range joined.Entries {
		if e.IsRequest() && e.Client == plan.Actor && ledger.Verb(e.Args) != "INFO" { // clients ask that by themselves
			sent[e.Sent] = append(sent[e.Sent], e)
		}
	}
	for i, request := range l.requests {
		if step, id := request.step(joined, sent, states[request.after].phase); id.Action != "" {
			step.Copies = request.copies(l.requests[i+1:])
			// A library or a loop takes each lock from the same line, and a rival must get in between them.
			id.Nested = tl.Header.Job != nil && states[request.after].phase == plan.BeforeWork && hasTwoLocks(joined, step.End)
			add(step, request.after, id)
		}
	}
	if i := slices.IndexFunc(tl.Events, func(e history.Event) bool { return e.Node == plan.Actor && enters(&e) }); i >= 0 {
		e := &tl.Events[i]
		l.countAsAcquire(e.Time, i)
		step := plan.Step{Kind: plan.WorkStep, Name: "work", Begin: e.Time, End: e.Time}
		if step.Source = siteOf(joined.Top(joined.Log.Entered[e.Index])); e.F == history.Duty {
			step.Name = "duty"
		}
		add(step, i+1, survey.Identity{})
	}
	for _, site := range l.sites {
		if l.lines == plan.ThreadStep && states[site.after].phase == plan.AfterWork {
			continue // neither a stop nor the end of the work can meet it
		}
		add(plan.Step{Kind: l.lines, Name: site.line, Source: site.line, Begin: site.at, End: site.at},
			site.after, survey.Identity{Action: site.line})
	}
	slices.SortStableFunc(all, func(a, b survey.Step) int { return cmp.Compare(a.Begin, b.Begin) })
	return all
}

// countAsAcquire moves the lines of a lock that ran in the instant of its grant before that event. A stall that begins
// with the work would miss them.
func (l *stepLog) countAsAcquire(granted time.Duration, event int) {
	for i, site := range l.sites {
		if l.lines == plan.LineStep && site.at == granted {
			l.sites[i].after = min(site.after, event)
		}
	}
}

func hasTwoLocks(l *ledger.Ledger, at time.Duration) bool {
	own := ledger.Filter(l.State(at), func(v *ledger.Version) bool {
		return v.Writer.Client == plan.Actor && l.Index.IsLock(v.Key)
	})
	return slices.ContainsFunc(own, func(v *ledger.Version) bool { return keys.Place(v.Key) != keys.Place(own[0].Key) })
}

// copies lists the triggers of the next requests, for as long as they repeat this one on further servers.
func (r loggedRequest) copies(next []loggedRequest) (triggers []string) {
	servers := []string{r.server}
	for _, other := range next {
		if slices.Contains(servers, other.server) || !slices.EqualFunc(r.commands, other.commands, slices.Equal) {
			break
		}
		servers, triggers = append(servers, other.server), append(triggers, other.trigger)
	}
	return triggers
}

// step takes the entries of a message out of those that were sent. A pipeline is one step, since no fault can part it.
func (r loggedRequest) step(
	l *ledger.Ledger, sent map[time.Duration][]*ledger.Entry, phase plan.Phase,
) (step plan.Step, id survey.Identity) {
	step = plan.Step{Kind: plan.RequestStep, Request: r.trigger, Begin: r.left, End: r.left}
	if r.server == scenarios.StoreMachine {
		return r.storeStep(l)
	}
	var verbs []string
	for _, args := range r.commands {
		verb := ledger.Verb(args)
		i := slices.IndexFunc(sent[r.left], func(e *ledger.Entry) bool {
			return e.Server == r.server && ledger.Verb(e.Args) == verb
		})
		if i < 0 {
			continue
		}
		e := sent[r.left][i]
		sent[r.left] = slices.Delete(sent[r.left], i, i+1)
		if e.Uncached() || verb == "SCRIPT" { // the script itself follows
			continue
		}
		if verbs = append(verbs, verb); verb == "EVAL" && len(args) > 1 {
			id.Action += ledger.Digest(args)
		}
		if id.Action += fmt.Sprint(verb, e.Stack); phase == plan.BeforeWork { // a grant and a refusal are two steps
			id.Replies += fmt.Sprint(e.Error, len(e.Items) == 0 || e.Items[0] == "0", len(e.Versions) > 0)
		}
		step.Source, step.End = cmp.Or(step.Source, siteOf(l.Source(e))), max(step.End, e.Time)
		step.Key, step.Lock = cmp.Or(step.Key, firstKey(e)), max(step.Lock, lockAccess(l, e))
		step.Watches = step.Watches || e.Watches() && l.OnZooKeeper()
	}
	step.Name = visible.Line(strings.Join(slices.Compact(verbs), "+"))
	return step, id
}

func lockAccess(l *ledger.Ledger, e *ledger.Entry) plan.LockAccess {
	mayBeLock := func(v *ledger.Version) bool {
		if v.Exists() {
			return l.MayBeLock(v)
		}
		return l.IsLockKey(v.Key) || !l.Index.LockKnown()
	}
	if slices.ContainsFunc(e.Versions, mayBeLock) {
		return plan.WritesLock
	}
	// On ZooKeeper, a waiter reads the directory of the lock's nodes.
	names := func(arg string) bool { return l.IsLockKey(arg) || l.Directories[arg] }
	if slices.ContainsFunc(e.Args[1:], names) {
		return plan.ReadsLock
	}
	return 0
}

// firstKey is the pattern of a request's first key, path or channel; "" if it has none.
func firstKey(e *ledger.Entry) string {
	args := e.Args[1:]
	if verb := ledger.Verb(e.Args); strings.HasPrefix(verb, "EVAL") || strings.HasPrefix(verb, "FCALL") {
		args = args[min(2, len(args)):] // the script and the number of keys
	}
	if len(args) == 0 {
		return ""
	}
	return cause.KeyPattern(args[0])
}

func (r loggedRequest) storeStep(l *ledger.Ledger) (step plan.Step, id survey.Identity) {
	for _, e := range l.History.Events[r.after:] {
		if stack := l.Log.Entered[e.Index]; e.F == history.Access && e.Node == plan.Actor {
			return plan.Step{
				Kind: plan.StoreStep, Name: "store-" + strings.ToLower(e.Command), Source: siteOf(l.Top(stack)),
				Key: cause.KeyPattern(e.Key), Request: r.trigger, Begin: r.left, End: e.Time,
			}, survey.Identity{Action: fmt.Sprint(e.Command, stack)}
		}
	}
	return step, id
}

func siteOf(f evidence.Frame) string { return cause.Defect{Source: f}.Site() }

// enters reports whether a client begins to work, to hold or to lead with an event.
func enters(e *history.Event) bool {
	return e.ByClient() && (e.F == history.Duty || ledger.Acquires(e) && e.Type == history.OK)
}

// actorState is where the actor stands after some events.
type actorState struct {
	phase  plan.Phase
	inCall bool
	// heldUntil is when the lock of the holder ends, as things stand.
	heldUntil time.Duration
	// returned is when its last call did.
	returned time.Duration
}

// statesOf has the state before each event of a history, and after the last.
func statesOf(h *history.History) []actorState {
	states := make([]actorState, 1, len(h.Events)+1)
	for i := range h.Events {
		e, s := &h.Events[i], states[i]
		leaves := e.F == history.Release && e.Type == history.Invoke && e.Count == 0 || e.F == history.Stop
		switch {
		case !e.ByClient():
		case e.Node == plan.Holder && enters(e):
			s.heldUntil = keys.Forever
		case e.Node == plan.Holder && leaves:
			s.heldUntil = 0
		case e.Node == plan.Holder && e.F == history.Crash:
			s.heldUntil = e.Time + h.Header.Lease - h.Header.Lease/100
		case e.Node != plan.Actor:
		case enters(e):
			s.phase, s.inCall = plan.DuringWork, e.CallID != 0 && s.inCall
		case leaves:
			s.phase, s.inCall = plan.AfterWork, e.CallID == 0 || s.inCall
		case e.Type == history.Invoke:
			s.inCall = true
		case e.F == history.Return, e.CallID == 0 && !e.StandsAlone():
			s.inCall, s.returned = false, e.Time
		}
		states = append(states, s)
	}
	return states
}
