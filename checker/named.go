package checker

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/internal/model"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/porcupinepage"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Model is a named sequential specification of a lock; docs/guides/histories.md lists them. The zero value is the model
// that Check derives from the guarantees.
type Model struct {
	Name string
	// Guarantees and Permits are what the model implies for other properties.
	Guarantees Guarantees
	Permits    int

	spec model.Model
}

// leaseModel is the model of Check, in which a hold ends wherever the history says that it expired.
const leaseModel = "lease"

var namedModels = []Model{
	{Name: "mutex", spec: model.Model{Levels: 1, Anonymous: true}},
	{Name: "owner", spec: model.Model{Levels: 1}},
	{Name: "reentrant", Guarantees: Guarantees{Reentrant: true}},
	{Name: "fenced", Guarantees: Guarantees{Fenced: true}, spec: model.Model{Levels: 1, Fenced: true}},
	{Name: "reentrant-fenced", Guarantees: Guarantees{Reentrant: true, Fenced: true}, spec: model.Model{Fenced: true}},
	{Name: "semaphore", Permits: 2},
	{Name: leaseModel, Guarantees: Guarantees{Reentrant: true, Leased: true}},
	{Name: "takeover", Guarantees: Guarantees{Reentrant: true, Leased: true}, spec: model.Model{Takeover: true}},
	{
		Name: "timed-lease", Guarantees: Guarantees{Reentrant: true, Leased: true},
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

func (m Model) derived() bool { return m.Name == "" || m.Name == leaseModel }

// Check is Timeline.Check with linearizability checked against this model.
func (m Model) Check(tl *Timeline, options Options) []Verdict {
	verdicts := tl.Check(options)
	i := slices.IndexFunc(verdicts, func(v Verdict) bool { return v.Property == Linearizability })
	if i >= 0 && !m.derived() {
		verdicts[i] = tl.judge(&propertyJudge{property: Linearizability, judge: m.judge}, options.withDefaults(), &findings{})
		verdicts[i].Property = Linearizability
	}
	if tl.external {
		m.forHistory(tl, options).overruleByModel(tl, options, verdicts)
	}
	return verdicts
}

// forHistory gives a derived model its specification, if it is that of a lease.
func (m Model) forHistory(tl *Timeline, options Options) Model {
	if m.derived() && tl.hasAssumedLeases() {
		return assumedLeaseModel(options.Guarantees)
	}
	return m
}

// maxModelOperations bounds what Porcupine checks or draws of one lock under a named model.
const maxModelOperations = 2000

func (m Model) judge(tl *Timeline, options Options, f *findings) Verdict {
	l := &linearizer{tl: tl, f: f, explained: tl.explainedRefusals()}
	grants, undecided := 0, ""
	for _, log := range tl.locks {
		h := m.history(tl.phrase(log, options, l.explained))
		grants, l.steps = grants+len(log.claims), l.steps+len(h.Steps)
		found := h.Check()
		if len(h.Steps) <= maxModelOperations {
			spec, operations, exhausted := h.Porcupine(len(tl.Events))
			switch legal := porcupine.CheckOperations(spec.ToModel(), operations); {
			case !legal && (exhausted() || found.Result == linearizability.Unknown):
			case legal && found.Result == linearizability.Illegal:
				return disagreement(log, bySearch, linearizability.Legal)
			case !legal && found.Result == linearizability.Legal:
				return disagreement(log, bySearch, linearizability.Illegal)
			default:
				l.decided(ByPorcupine)
				found.Result = cmp.Or(found.Result, linearizability.Legal)
			}
		}
		l.decided(bySearch)
		switch found.Result {
		case linearizability.Unknown:
			undecided = strconv.Quote(log.key)
		case linearizability.Illegal:
			m.accuse(l, log, h, found)
		}
	}
	v := holds("all %d steps of %s are linearizable as %s", l.steps, tl.lockNames(), m.Name)
	if f.found > 0 {
		v = f.verdict()
	} else if undecided != "" {
		return gaveUp("%s: too many concurrent or unfinished calls to search", undecided)
	} else if otherwise, short := tl.untried(grants); short {
		return otherwise
	}
	v.By = l.by
	return v
}

// history expresses the calls on one lock as steps of the model.
func (m Model) history(p *phrasing) *model.History {
	tl := p.tl
	h := &model.History{Model: m.spec, Steps: p.history().Steps, Detail: tl.detail}
	if m.derived() && !m.spec.Leased {
		if tl.Header.Permits > 1 {
			h.Model.Permits = tl.Header.Permits
		} else if p.lock.Exclusive {
			h.Model.Levels = 1
		}
		return h
	}
	replaced := map[int][]int32{} // by acquire
	for _, l := range p.log.lapses {
		replaced[tl.operationAt(l.position)] = l.owners()
	}
	h.Steps = slices.DeleteFunc(h.Steps, func(x linearizability.Step) bool { return x.Action == linearizability.Expire })
	for i := range h.Steps {
		x := &h.Steps[i]
		x.Hold, x.Owners = 0, replaced[x.ID]
		x.Lenient = x.Lenient && (m.derived() || x.Return == linearizability.None || tl.operations[x.ID].again)
	}
	if m.spec.Leased {
		h.Steps = append(h.Steps, m.leaseSteps(tl, p.log)...)
		slices.SortFunc(h.Steps, func(x, y linearizability.Step) int { return x.Call - y.Call })
	}
	return h
}

func (tl *Timeline) detail(x *linearizability.Step) model.Detail {
	if x.Call >= len(tl.Events) { // an expiry after the end
		return model.Detail{}
	}
	call := &tl.Events[x.Call]
	d := model.Detail{Called: call.Time, Lease: cmp.Or(call.Lease, tl.Header.Lease)}
	if x.ID != none {
		o := &tl.operations[x.ID]
		d.Token, d.HasToken = o.token, tl.hasToken(o)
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
func (m Model) accuse(l *linearizer, log *lockLog, h *model.History, found model.Answer) {
	tl, x := l.tl, found.Step
	var states []linearizability.State
	for _, holder := range found.State.Holders() {
		if !m.spec.Anonymous {
			states = append(states, linearizability.State{Owner: int32(holder)})
		}
	}
	what := [...]struct{ kind, verb string }{
		linearizability.Acquire: {KindIllegalAcquire, "acquired"},
		linearizability.Refuse:  {KindIllegalRefusal, "was refused"},
		linearizability.Release: {KindIllegalRelease, "released"},
		linearizability.Deny:    {KindIllegalDenial, "failed to release"},
		model.Renew:             {KindLostExtended, "renewed"},
	}[x.Action]
	at, token, client := tl.Events[x.Return].Time, "", int(x.Client)
	if d := tl.detail(x); m.spec.Fenced && d.HasToken {
		token = fmt.Sprintf(" with token %d", d.Token)
	}
	state := m.describe(tl, found.State)
	if found.State.ExpiredBy(tl.Events[x.Call].Time) {
		state = "free, since the last lease had expired"
	}
	l.f.add(Violation{Kind: what.kind, Key: log.key, From: at, To: at},
		append(tl.since(h.Steps, x, states), x.Call, x.Return), append([]int{client}, except(holdersIn(states), client)...),
		"%s %s %s%s at %s although it was %s", tl.name(client), what.verb, log.key, token, at, state)
}

func (m Model) describe(tl *Timeline, s model.State) string {
	text := "free"
	if holders := s.Holders(); len(holders) > 0 && m.spec.Anonymous {
		text = "held"
	} else if len(holders) > 0 {
		text = "held by " + quantity.List(tl.names(holders))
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
func (m Model) WritePage(w io.Writer, tl *Timeline, options Options, lock string) (complete bool, err error) {
	number, known := tl.byKey[lock]
	if !known {
		return false, fmt.Errorf("the history has no lock %q", lock)
	}
	log, last := tl.locks[number], len(tl.Events)
	if complete = len(log.operations) <= maxModelOperations; !complete {
		last = tl.operations[log.operations[maxModelOperations]].call - 1
	}
	m = m.forHistory(tl, options)
	spec, operations, exhausted := m.history(tl.phrase(log, options, tl.explainedRefusals())).Porcupine(last)
	caption := porcupinepage.Caption{Rows: porcupinepage.NameRows(operations, tl.rowOfStep), Blamed: -1}
	result, info := porcupine.CheckOperationsVerbose(spec.ToModel(), operations, 0)
	if exhausted() && result != porcupine.Ok {
		return false, fmt.Errorf("%q has too many concurrent or unfinished calls to draw", lock)
	}
	spec.DescribeOperation = func(input, _ any) string { return tl.describe(input.(*linearizability.Step)) }
	spec.DescribeState = func(state any) string { return m.describe(tl, state.(model.State)) }
	caption.Headline = fmt.Sprintf("These calls on %s are linearizable.", lock)
	if result != porcupine.Ok {
		caption.Headline = fmt.Sprintf("These calls on %s are not linearizable.", lock)
	}
	return complete, porcupinepage.Write(w, spec.ToModel(), info, caption)
}
