package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/reports/story"
)

// New makes the space-time page of a run; the story is that of its violation, if it has one. The entries are what the
// engine has traced; without them the page shows what is in the history, which has no messages. The source files that
// the story cites are read from disk.
func New(
	tl *timeline.Timeline, verdicts []checker.Verdict, violation *story.Story, entries []spacetime.Entry,
) *spacetime.Page {
	return WithEvidence(tl, verdicts, violation, entries, nil)
}

// WithEvidence is New with the evidence of a simulated run, which may be nil. With it, each thread has a lane, and the
// servers' lanes show who wrote the keys.
func WithEvidence(
	tl *timeline.Timeline, verdicts []checker.Verdict, violation *story.Story, entries []spacetime.Entry,
	log *evidence.Log,
) *spacetime.Page {
	m := newPageMaker(tl, entries, log)
	m.addEvents()
	for _, lock := range m.locks() {
		m.addLock(lock)
	}
	m.addKeys()
	m.settleSlots()
	m.addBands(verdicts)
	m.describe(verdicts, violation)
	m.splitThreads()
	m.foldDuties()
	return m.page
}

// pageMaker fills a page.
type pageMaker struct {
	c       *chronicle.Lock // about the lock under test
	events  []history.Event
	entries []spacetime.Entry
	ledger  *ledger.Ledger // nil without evidence
	style   style
	page    *spacetime.Page

	lanes     map[string]int
	server    int              // the lane of the server that keeps the lock's record, none if nothing tells of one
	failovers []*history.Event // by which a replica took its place
	row       []int
	words     map[string]string // labels of messages that have come up
}

func newPageMaker(tl *timeline.Timeline, entries []spacetime.Entry, log *evidence.Log) *pageMaker {
	m := &pageMaker{
		events: tl.Events, entries: entries, page: &spacetime.Page{Title: chronicle.RunName(&tl.Header)},
		lanes: map[string]int{}, row: make([]int, len(tl.Events)), words: map[string]string{},
	}
	m.c = chronicle.Of(tl, chronicle.LockOf(tl, checker.Violation{Key: tl.Header.Lock}))
	m.style = styles.For(subject.Of(&tl.Header))
	m.page.Works = m.style.works
	if m.page.Title == "" {
		m.page.Title = "a run"
	}
	if log != nil && len(tl.Events) > 0 {
		m.ledger = ledger.Join(tl.History, tl.Calls(), m.c.Key, tl.IsMutex(), log)
	}
	m.addLanes()
	return m
}

// addLanes puts the clients first and then the servers, among these first the one that keeps the record.
func (m *pageMaker) addLanes() {
	var clients, servers []string
	client, threads := map[string]bool{}, map[string][]string{}
	for i := range m.events {
		e := &m.events[i]
		if !e.ByClient() {
			continue
		}
		name := m.c.Machine(e.Process)
		if !client[name] {
			client[name], clients = true, append(clients, name)
		}
		if thread := m.thread(e.Process); thread != name && !slices.Contains(threads[name], thread) {
			threads[name] = append(threads[name], thread)
		}
	}
	seen := map[string]bool{"": true}
	serve := func(name string) {
		if !seen[name] && !client[name] {
			seen[name], servers = true, append(servers, name)
		}
	}
	keeper := m.keeper(client)
	for i := range m.events {
		switch e := &m.events[i]; {
		case e.F == history.FaultApplied:
			serve(e.Node)
			if fault := chronicle.ReadFault(e.Command); fault.Kind == faults.FailOver {
				serve(string(fault.Link.To))
			}
		case e.F == history.Applied:
			serve(e.Key)
		case e.F == history.Access:
			serve(m.store())
		}
	}
	for i := range m.entries {
		serve(m.entries[i].From)
		serve(m.entries[i].To)
	}
	serve(keeper)
	slices.SortFunc(clients, chronicle.CompareNames)
	slices.SortFunc(servers, func(a, b string) int {
		if (a == keeper) != (b == keeper) {
			return map[bool]int{true: -1, false: 1}[a == keeper]
		}
		return chronicle.CompareNames(a, b)
	})
	for i, name := range slices.Concat(clients, servers) {
		m.page.Lanes = append(m.page.Lanes, spacetime.Lane{Name: name, Server: i >= len(clients)})
		for _, thread := range threads[name] {
			m.page.Lanes = append(m.page.Lanes, spacetime.Lane{Name: thread, Machine: name})
		}
	}
	for i, lane := range m.page.Lanes {
		m.lanes[lane.Name] = i
	}
	m.server = m.lane(keeper)
	m.findFailovers(keeper)
}

// findFailovers finds by which faults the record came to be on another machine, if one of them is the keeper.
func (m *pageMaker) findFailovers(keeper string) {
	concerned := false
	for i := range m.events {
		e := &m.events[i]
		if e.F != history.FaultApplied {
			continue
		}
		if fault := chronicle.ReadFault(e.Command); fault.Kind == faults.FailOver && fault.Link.To != "" {
			m.failovers = append(m.failovers, e)
			concerned = concerned || e.Node == keeper || string(fault.Link.To) == keeper
		}
	}
	if !concerned {
		m.failovers = nil
	}
}

// serverAt is the lane of the server that kept the record at a time.
func (m *pageMaker) serverAt(at time.Duration) int {
	if len(m.failovers) == 0 {
		return m.server
	}
	name := m.failovers[0].Node
	for _, f := range m.failovers {
		if f.Time < at {
			name = string(chronicle.ReadFault(f.Command).Link.To)
		}
	}
	return m.lane(name)
}

// keeper is the machine on which the lock's record is: the one that took a request at the very time of most facts. The
// leader of an ensemble took the word of another server then, which made a majority.
func (m *pageMaker) keeper(client map[string]bool) string {
	votes, best, facts := map[string]int{}, "", 0
	next := 0
	for i := range m.events {
		e := &m.events[i]
		if !chronicle.IsFact(e) && e.F != history.Request {
			continue
		}
		facts++
		for next < len(m.entries) && m.entries[next].Time < e.Time {
			next++
		}
		for k := next; k < len(m.entries) && m.entries[k].Time == e.Time; k++ {
			x := &m.entries[k]
			acknowledged := strings.HasPrefix(x.Text, "QUORUM ack ")
			if x.Kind != spacetime.Deliver || x.From != e.Node && !acknowledged || client[x.To] {
				continue
			}
			if votes[x.To]++; best == "" || votes[x.To] > votes[best] {
				best = x.To
			}
		}
	}
	switch backend, _, _ := strings.Cut(m.c.Header.Implementation, "/"); {
	case best != "" || facts == 0:
		return best
	case backend == "redis":
		return "redis"
	case backend == "zk":
		return "zookeeper"
	}
	return "server"
}

// store names the lane of a job's database.
func (m *pageMaker) store() string { return cmp.Or(m.c.Header.Resource, "store") }

// lane is the number of a machine's lane, none if it has none.
func (m *pageMaker) lane(name string) int {
	if n, known := m.lanes[name]; known {
		return n
	}
	return spacetime.None
}

func (m *pageMaker) processLane(process int) int { return m.lane(m.thread(process)) }

// locks lists the locks of the history, the one under test first.
func (m *pageMaker) locks() []string {
	locks := []string{m.c.Key}
	known := map[string]bool{m.c.Key: true}
	for i := range m.events {
		if e := &m.events[i]; chronicle.Acquires(e) && !known[e.Key] {
			known[e.Key], locks = true, append(locks, e.Key)
		}
	}
	return locks
}

// describe adds what the page says in words.
func (m *pageMaker) describe(verdicts []checker.Verdict, violation *story.Story) {
	header := &m.c.Header
	add := func(name, value string) {
		if value != "" {
			m.page.Facts = append(m.page.Facts, spacetime.Fact{name, value})
		}
	}
	add("scenario", header.Scenario)
	add("implementation", header.Implementation)
	if !chronicle.Shrunk(header) {
		add("seed", fmt.Sprint(header.Seed))
	}
	add("transport", header.Transport)
	add("lock", header.Lock)
	add("resource", header.Resource)
	if header.Lease > 0 {
		add("lease", quantity.Seconds(header.Lease))
	}
	for _, p := range header.Parameters {
		add(p.Name, p.Value)
	}
	for _, fault := range header.Plan {
		add("fault", fault)
	}
	for _, v := range verdicts {
		m.addVerdict(&v)
	}
	if violation != nil {
		m.addStory(violation)
	}
	if len(m.entries) == 0 {
		m.page.Notices = append(m.page.Notices,
			"This run has no trace: the page shows its history, without messages.")
	}
}

func (m *pageMaker) addVerdict(v *checker.Verdict) {
	verdict := spacetime.Verdict{
		Property: string(v.Property), Result: v.Label(), Why: v.Why, Event: spacetime.None,
	}
	if !v.Counts() {
		verdict.Result = "skipped"
	}
	if len(v.Violations) > 0 {
		first := &v.Violations[0]
		for _, index := range first.Events {
			i, known := m.c.Position(index)
			if known && (verdict.Event == spacetime.None || m.events[i].Time <= first.From) {
				verdict.Event = m.row[i]
			}
		}
	}
	m.page.Verdicts = append(m.page.Verdicts, verdict)
}

// clockAt is by how much the clock of a machine was ahead when it was read.
func (m *pageMaker) clockAt(e *history.Event) (time.Duration, bool) {
	if !m.c.Clocks.Known || e.Clock.IsZero() {
		return 0, false
	}
	return e.Clock.Sub(m.c.Clocks.Zero) - e.Time, true
}
