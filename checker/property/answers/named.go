package answers

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/internal/model"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/porcupinepage"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Model is a named sequential specification of a lock; docs/guides/histories.md lists them. The zero value is the model
// that Check derives from the guarantees.
type Model struct {
	Name string
	// Guarantees and Permits are what the model implies for other properties.
	Guarantees findings.Guarantees
	Permits    int

	spec model.Model
}

// leaseModel is the model of Check, in which a hold ends wherever the history says that it expired.
const leaseModel = "lease"

var namedModels = []Model{
	{Name: "mutex", spec: model.Model{Levels: 1, Anonymous: true}},
	{Name: "owner", spec: model.Model{Levels: 1}},
	{Name: "reentrant", Guarantees: findings.Guarantees{Reentrant: true}},
	{Name: "fenced", Guarantees: findings.Guarantees{Fenced: true}, spec: model.Model{Levels: 1, Fenced: true}},
	{
		Name: "reentrant-fenced", Guarantees: findings.Guarantees{Reentrant: true, Fenced: true},
		spec: model.Model{Fenced: true},
	},
	{Name: "semaphore", Permits: 2},
	{Name: leaseModel, Guarantees: findings.Guarantees{Reentrant: true, Leased: true}},
	{Name: "takeover", Guarantees: findings.Guarantees{Reentrant: true, Leased: true}, spec: model.Model{Takeover: true}},
	{
		Name: "timed-lease", Guarantees: findings.Guarantees{Reentrant: true, Leased: true},
		spec: model.Model{Leased: true, Punctual: true},
	},
}

// ParseModel looks up a model such as "mutex", "reentrant:2" or "semaphore:3".
func ParseModel(name string) (Model, error) {
	kind, parameter, given := strings.Cut(strings.ToLower(name), ":")
	n, err := strconv.ParseInt(parameter, 10, 32)
	var names []string
	for _, m := range namedModels {
		switch names = append(names, m.Name); {
		case m.Name != kind:
			continue
		case given && (err != nil || n < 1):
			return Model{}, fmt.Errorf("model %q: want a number of at least 1 after the colon", name)
		case m.Permits > 0:
			m.Permits = cmp.Or(int(n), m.Permits)
			m.Name, m.spec.Permits = fmt.Sprintf("%s:%d", kind, m.Permits), m.Permits
		case given && !strings.HasPrefix(kind, "reentrant"):
			return Model{}, fmt.Errorf("model %q: %s has no parameter", name, kind)
		case given:
			m.Name, m.spec.Levels = fmt.Sprintf("%s:%d", kind, n), int32(n)
		}
		return m, nil
	}
	return Model{}, fmt.Errorf("unknown model %q: want %s", name, quantity.Choice(names))
}

// Derived reports whether this is the model that follows from the guarantees.
func (m Model) Derived() bool { return m.Name == "" || m.Name == leaseModel }

// ForHistory gives a derived model its specification, if it is that of a lease.
func (m Model) ForHistory(tl *timeline.Timeline, options findings.Options) Model {
	if m.Derived() && hasAssumedLeases(tl) {
		return assumedLeaseModel(options.Guarantees)
	}
	return m
}

// maxModelOperations bounds what Porcupine checks or draws of one lock under a named model.
const maxModelOperations = 2000

// Check checks linearizability against this model.
func (m Model) Check(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	l := &linearizer{tl: tl, f: f, explained: explainedRefusals(tl)}
	grants, undecided := 0, ""
	for _, log := range tl.Locks {
		h := m.history(phrase(tl, log, options, l.explained))
		grants, l.steps = grants+len(log.Claims), l.steps+len(h.Steps)
		found := h.Check()
		if len(h.Steps) <= maxModelOperations {
			spec, operations, exhausted := h.Porcupine(len(tl.Events))
			switch legal := porcupine.CheckOperations(spec.ToModel(), operations); {
			case !legal && (exhausted() || found.Result == linearizability.Unknown):
			case legal && found.Result == linearizability.Illegal:
				return exclusion.Disagreement(log, findings.BySearch, linearizability.Legal)
			case !legal && found.Result == linearizability.Legal:
				return exclusion.Disagreement(log, findings.BySearch, linearizability.Illegal)
			default:
				l.decided(findings.ByPorcupine)
				found.Result = cmp.Or(found.Result, linearizability.Legal)
			}
		}
		l.decided(findings.BySearch)
		switch found.Result {
		case linearizability.Unknown:
			undecided = strconv.Quote(log.Key)
		case linearizability.Illegal:
			m.accuse(l, log, h, found)
		}
	}
	v := findings.Pass("all %d steps of %s are linearizable as %s", l.steps, findings.LockNames(tl), m.Name)
	if f.Found > 0 {
		v = f.Verdict()
	} else if undecided != "" {
		return findings.GiveUp("%s: too many concurrent or unfinished calls to search", undecided)
	} else if otherwise, short := untried(tl, grants); short {
		return otherwise
	}
	v.By = l.by
	return v
}

// history expresses the calls on one lock as steps of the model.
func (m Model) history(p *phrasing) *model.History {
	tl := p.tl
	h := &model.History{Model: m.spec, Steps: p.history().Steps}
	h.Detail = func(x *linearizability.Step) model.Detail { return detail(tl, x) }
	if m.Derived() && !m.spec.Leased {
		if tl.Header.Permits > 1 {
			h.Model.Permits = tl.Header.Permits
		} else if p.lock.Exclusive {
			h.Model.Levels = 1
		}
		return h
	}
	replaced := map[int][]int32{} // by acquire
	for _, l := range p.log.Lapses {
		replaced[tl.OperationAt(l.Position)] = l.Owners()
	}
	h.Steps = slices.DeleteFunc(h.Steps, func(x linearizability.Step) bool { return x.Action == linearizability.Expire })
	for i := range h.Steps {
		x := &h.Steps[i]
		x.Hold, x.Owners = 0, replaced[x.ID]
		x.Lenient = x.Lenient && (m.Derived() || x.Return == linearizability.None || tl.Operations[x.ID].Again)
	}
	if m.spec.Leased {
		h.Steps = append(h.Steps, m.leaseSteps(tl, p.log)...)
		slices.SortFunc(h.Steps, func(x, y linearizability.Step) int { return x.Call - y.Call })
	}
	return h
}

func detail(tl *timeline.Timeline, x *linearizability.Step) model.Detail {
	if x.Call >= len(tl.Events) { // an expiry after the end
		return model.Detail{}
	}
	call := &tl.Events[x.Call]
	d := model.Detail{Called: call.Time, Lease: cmp.Or(call.Lease, tl.Header.Lease)}
	if x.ID != none {
		o := &tl.Operations[x.ID]
		d.Token, d.HasToken = o.Token, tl.HasToken(o)
	}
	if x.Return != linearizability.None {
		e := &tl.Events[x.Return]
		if !e.Assumed || cmp.Or(e.Lease, d.Lease) == 0 {
			d.Deadline = e.Deadline
		}
		d.Returned, d.Lease = e.Time, cmp.Or(e.Lease, d.Lease, max(e.Deadline-d.Called, 0))
	}
	return d
}

// accuse reports the illegal step, with the acquires that led to the state before it.
func (m Model) accuse(l *linearizer, log *timeline.Lock, h *model.History, found model.Answer) {
	tl, x := l.tl, found.Step
	var states []linearizability.State
	for _, holder := range found.State.Holders() {
		if !m.spec.Anonymous {
			states = append(states, linearizability.State{Owner: int32(holder)})
		}
	}
	what := [...]struct{ kind, verb string }{
		linearizability.Acquire: {findings.KindIllegalAcquire, "acquired"},
		linearizability.Refuse:  {findings.KindIllegalRefusal, "was refused"},
		linearizability.Release: {findings.KindIllegalRelease, "released"},
		linearizability.Deny:    {findings.KindIllegalDenial, "failed to release"},
		model.Renew:             {findings.KindLostExtended, "renewed"},
	}[x.Action]
	at, token, client := tl.Events[x.Return].Time, "", int(x.Client)
	if d := detail(tl, x); m.spec.Fenced && d.HasToken {
		token = fmt.Sprintf(" with token %d", d.Token)
	}
	state := m.describe(tl, found.State)
	if found.State.ExpiredBy(tl.Events[x.Call].Time) {
		state = "free, since the last lease had expired"
	}
	l.f.Add(findings.Violation{Kind: what.kind, Key: log.Key, From: at, To: at},
		append(since(tl, h.Steps, x, states), x.Call, x.Return), append([]int{client}, except(holdersIn(states), client)...),
		"%s %s %s%s at %s although it was %s", tl.ClientName(client), what.verb, log.Key, token, at, state)
}

func (m Model) describe(tl *timeline.Timeline, s model.State) string {
	text := "free"
	if holders := s.Holders(); len(holders) > 0 && m.spec.Anonymous {
		text = "held"
	} else if len(holders) > 0 {
		text = "held by " + quantity.List(tl.ClientNames(holders))
	}
	if s.Count > 1 {
		text += fmt.Sprintf(", hold count %d", s.Count)
	}
	if s.AnyToken {
		text += fmt.Sprintf(", highest token %d", s.Highest)
	}
	return text
}

// WritePage writes Porcupine's visualization of one lock under this model, whether or not it is linearizable. The page
// shows the first 2000 calls; complete reports whether those are all.
func (m Model) WritePage(
	w io.Writer, tl *timeline.Timeline, options findings.Options, lock string,
) (complete bool, err error) {
	number, known := tl.ByKey[lock]
	if !known {
		return false, fmt.Errorf("the history has no lock %q", lock)
	}
	log, last := tl.Locks[number], len(tl.Events)
	if complete = len(log.Operations) <= maxModelOperations; !complete {
		last = tl.Operations[log.Operations[maxModelOperations]].Call - 1
	}
	m = m.ForHistory(tl, options)
	spec, operations, exhausted := m.history(phrase(tl, log, options, explainedRefusals(tl))).Porcupine(last)
	caption := porcupinepage.Caption{Rows: rowsOfSteps(tl, operations), Blamed: -1}
	result, info := porcupine.CheckOperationsVerbose(spec.ToModel(), operations, 0)
	if exhausted() && result != porcupine.Ok {
		return false, fmt.Errorf("%q has too many concurrent or unfinished calls to draw", lock)
	}
	spec.DescribeOperation = func(input, _ any) string { return describe(tl, input.(*linearizability.Step)) }
	spec.DescribeState = func(state any) string { return m.describe(tl, state.(model.State)) }
	caption.Headline = fmt.Sprintf("These calls on %s are linearizable.", lock)
	if result != porcupine.Ok {
		caption.Headline = fmt.Sprintf("These calls on %s are not linearizable.", lock)
	}
	return complete, porcupinepage.Write(w, spec.ToModel(), info, caption)
}
