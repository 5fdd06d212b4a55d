package cases

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/table/moment"
	"github.com/picklock-dev/picklock/sim"
)

// Search draws the cases of one cell.
type Search struct {
	// Worker and Waiter are those situations without a fault. They show which requests the lock sends.
	Worker, Waiter *scenarios.Scenario

	plain *scenarios.Scenario
	forms []*form
}

// Search returns nil if no form of the column draws cases for the lock.
func (m *Maker) Search(c *Column, fitted *scenarios.Scenario, lock string) (*Search, error) {
	s := &Search{plain: withoutFaults(fitted, lock)}
	for i := range c.forms {
		if f := &c.forms[i]; f.draws != "" && f.fits(fitted) {
			s.forms = append(s.forms, f)
		}
	}
	if s.forms == nil {
		return nil, nil
	}
	worker, errWorker := m.group(*s.plain, &form{}, situationNamed("worker"))
	waiter, errWaiter := m.group(*s.plain, &form{}, situationNamed("waiter"))
	if err := cmp.Or(errWorker, errWaiter); err != nil {
		return nil, err
	}
	s.Worker, s.Waiter = worker.staged, waiter.staged
	return s, nil
}

// Draw is a drawn case. Its name has all that is needed to make it again.
type Draw struct {
	*workload

	form     *form
	number   uint64
	ensemble bool
	hasPast  bool
	moment   moment.Moment
}

// The moments that only drawn cases have. A survey of another workload cannot say which request will win.
var (
	grant = moment.Moment{Phase: "grant"}
	ping  = moment.Moment{Phase: "ping"}
)

// Draw makes the case with a number. The requests are those that the lock has sent in the two situations.
func (s *Search) Draw(number uint64, requests []moment.Moment) *Draw {
	g := generator{sim.NewStream(number, "fault")}
	f := pick(g, s.forms)
	d := f.newDraw(number, f.canHavePast() && sim.NewStream(number, "has past").Chance(1, 2))
	onZooKeeper := s.plain.Server == scenarios.ZooKeeperMachine
	d.ensemble = g.Chance(1, 2) && onZooKeeper && s.plain.Replicas == 0 && !f.statesReplicas
	if !f.hasMoments() {
		return d
	}
	// Each kind of moment has its share, however many requests the lock sends.
	kinds := [][]moment.Moment{{grant}, {grant}, requests, requests, requests, moment.Times, {{Phase: moment.Wait}}}
	if onZooKeeper {
		kinds = append(kinds, []moment.Moment{ping})
	}
	for i, kind := range kinds {
		kinds[i] = slices.DeleteFunc(slices.Clone(kind), func(m moment.Moment) bool { return !f.canHit(m) })
	}
	kinds = slices.DeleteFunc(kinds, func(kind []moment.Moment) bool { return len(kind) == 0 })
	d.moment = pick(g, pick(g, kinds))
	return d
}

func (f *form) newDraw(number uint64, hasPast bool) *Draw {
	var before past
	if hasPast {
		before = drawPast(number)
	}
	return &Draw{workload: drawWorkload(f.draws, number, before), form: f, number: number, hasPast: hasPast}
}

// OutlastsLease reports whether a holder is to work for longer than its lease beside a fault.
func (d *Draw) OutlastsLease() bool { return d.outlastsLease && d.form.faults != nil }

// Group names all drawn cases of its form.
func (d *Draw) Group() string { return path.Join(d.form.name.Value, "drawn") }

const ensembleSuffix = "-ensemble"

func (d *Draw) name() string {
	name := fmt.Sprintf("%s-%d", d.Group(), d.number)
	if d.ensemble {
		name += ensembleSuffix
	}
	if d.hasPast {
		name += pastSuffix
	}
	return path.Join(name, d.moment.String())
}

var drawnName = regexp.MustCompile(`^[^/]+/drawn-(\d+)(` + ensembleSuffix + `)?(` + pastSuffix + `)?/?(.*)$`)

// findDraw reads the name of a drawn case; nil if the form has no such case.
func (f *form) findDraw(name string) *Draw {
	parts := drawnName.FindStringSubmatch(name)
	if parts == nil || f.draws == "" {
		return nil
	}
	number, _ := strconv.ParseUint(parts[1], 10, 64) // after an overflow, the names differ below
	d := f.newDraw(number, parts[3] != "" && f.canHavePast())
	d.ensemble = parts[2] != ""
	if f.hasMoments() {
		m, valid := moment.Parse(parts[4])
		if !valid && m != grant && m != ping || !f.canHit(m) {
			return nil
		}
		d.moment = m
	}
	if d.name() != name {
		return nil
	}
	return d
}

// concrete is the form with the drawn length and deployment.
func (d *Draw) concrete() *form {
	f := *d.form
	f.length = d.length.String()
	if d.ensemble {
		f.server, f.replicas = scenarios.ZooKeeperMachine, len(ensemble)-1
		f.stage, f.faults = onEveryMember(f.stage), onEveryMember(f.faults)
	}
	return &f
}

// concreteSituation has the faults that start a late process.
func (d *Draw) concreteSituation() *situation {
	s := d.situation
	s.faults = d.past.faults(&s, d.target())
	return &s
}

// target is the moment with the drawn repetition.
func (d *Draw) target() moment.Moment {
	m := d.moment
	switch m.Phase {
	case moment.Renewal:
		m.Number += d.repetition
	case ping.Phase:
		m.Number = 1 + d.repetition
	}
	return m
}

var ensemble = []string{scenarios.ZooKeeperMachine, "replica1", "replica2"}

func onEveryMember(faults []string) (lines []string) {
	for _, fault := range faults {
		if !namesServer.MatchString(fault) {
			lines = append(lines, fault)
			continue
		}
		for _, member := range ensemble {
			lines = append(lines, namesServer.ReplaceAllString(fault, member))
		}
	}
	return lines
}

// Case fits a draw to the lock. The control is nil if the case has no fault.
func (s *Search) Case(d *Draw) (c Case, control *Control, err error) {
	plain := *s.plain
	plain.Heal = plain.Lease / time.Duration(oneLease) * time.Duration(d.heal)
	plain.Until = max(plain.Until, plain.Heal)
	plain.IdleConnections = max(plain.IdleConnections, d.past.idleConnections)
	g, err := new(Maker).group(plain, d.concrete(), d.concreteSituation())
	if err != nil {
		return c, nil, err
	}
	c, err = g.caseAt(d.target())
	c.Name = d.name()
	if g.Control != nil {
		g.Control.Name = path.Join(c.Name, controlSuffix)
	}
	return c, g.Control, err
}
