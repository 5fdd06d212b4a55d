package zookeeper

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// Ensemble is several machines that keep one tree. One of them leads: it puts what changes the tree into an order. The
// others follow, each as far as it has heard.
type Ensemble struct {
	members []*member
	epoch   int64            // the latest that anybody has stood for
	dialled map[uint64]*side // by connection: the ends that are still to be taken up
	done    int              // transactions that some server has carried out
	elected time.Duration    // simulated time at which the latest leader began to serve

	syncLimit int // in ticks
}

// NewEnsemble makes an ensemble of machines that are still empty. The first leads.
func NewEnsemble(machines ...*Machine) *Ensemble {
	e := &Ensemble{epoch: 1, dialled: map[uint64]*side{}, syncLimit: DefaultSyncLimit}
	for i, machine := range machines {
		m := &member{Machine: machine, ensemble: e, rank: i, epoch: e.epoch, serving: true, handshakes: map[int64]int{}}
		machine.member, machine.clients = m, machines[0].clients
		machine.state.number = int64(i) + 1
		machine.state.boot(machine.now())
		e.members = append(e.members, m)
	}
	first := e.members[0]
	first.leads = true
	for _, m := range e.members[1:] {
		m.leader, m.joined = m.dial(first), true
		first.followers = append(first.followers, m.leader.other)
	}
	for _, m := range e.members {
		m.beat()
	}
	return e
}

// Leader is the machine that leads, nil while there is none.
func (e *Ensemble) Leader() *Machine {
	var leader *member
	for _, m := range e.members {
		if m.leads && m.serving && !m.node.Crashed() && (leader == nil || m.epoch > leader.epoch) {
			leader = m
		}
	}
	if leader == nil {
		return nil
	}
	return leader.Machine
}

// Elected is the simulated time at which the latest leader began to serve; 0 for the first.
func (e *Ensemble) Elected() time.Duration { return e.elected }

// Latest is a machine that has carried out everything that any has.
func (e *Ensemble) Latest() *Machine {
	return slices.MaxFunc(e.members, func(a, b *member) int { return a.applied - b.applied }).Machine
}

// Order has each server do something between two transactions, all of them between the same. It reports whether there
// is a leader who could see to it.
func (e *Ensemble) Order(do func(*Machine)) bool {
	leader := e.Leader()
	if leader == nil {
		return false
	}
	leader.member.propose(nil, func(s *Server) { do(s.member.Machine) })
	return true
}

// FailOver has the leader give up. It does not stand for a while, so that another one is elected. It reports whether
// there was a leader.
func (e *Ensemble) FailOver() bool {
	leader := e.Leader()
	if leader == nil {
		return false
	}
	leader.member.abstains = leader.Elapsed() + leader.ticks(1)
	leader.member.stop()
	return true
}

// transaction is what each server of an ensemble carries out, once it has heard that a majority has it on record.
type transaction struct {
	epoch int64
	wall  int64 // what the leader's wall clock showed, in milliseconds
	by    *conn // who asked for it and goes on when it is done; nil = nobody
	do    func(*Server)
}

// DefaultSyncLimit is the syncLimit of a new ensemble, in ticks.
const DefaultSyncLimit = 2

// SetSyncLimit sets after how many ticks of silence a leader and a follower give each other up. A partitioned server
// answers reads and pings for that long.
func (e *Ensemble) SetSyncLimit(ticks int) { e.syncLimit = ticks }

// member is a machine as one of an ensemble. It leads, or it follows, or it looks for somebody to follow, and others
// for it.
type member struct {
	*Machine
	ensemble *Ensemble
	rank     int           // its place in the ensemble
	log      []transaction // what it has on record; of that it has carried out the first
	applied  int
	serving  bool // it has a leader with a majority behind it, or is that

	// epoch is that for which it leads or stands, or in which it follows. It never goes back to an earlier one: so who has
	// a majority behind it knows that no earlier leader has.
	epoch     int64
	agreed    int64 // while it stands, the epoch to which it goes back if nothing comes of that; else 0
	leads     bool
	followers []*side // of one that looks, those that would have it lead
	syncs     []await // who waits until the log has been carried out so far
	// leadsUntil is the reading of its clock before which it does not look at its quorum, see resume.
	leadsUntil time.Duration

	leader   *side         // nil = it has none, and has asked nobody to be it
	joined   bool          // who was asked has agreed
	asked    int           // how many of the others it has asked
	abstains time.Duration // it does not stand before this reading of its clock
	touched  []peer        // sessions that it has heard of and the leader has not
	stalled  []*conn       // whose next request waits for what their session has asked before, see isPending

	handshakes map[int64]int // by session: how many it has passed to a leader

	begins int64 // the zxid before the next transaction; 0 = the present one

	again bool  // what it carries out right now another server has carried out before
	stamp int64 // what the wall clock of the leader showed for that; 0 = nothing of the log
}

// await is something to be done once so many transactions have been carried out.
type await struct {
	transactions int
	do           func()
}

// lastEpoch is that of the last transaction on record.
func (m *member) lastEpoch() int64 {
	if len(m.log) == 0 {
		return 0
	}
	return m.log[len(m.log)-1].epoch
}

func (m *member) isMajority(servers int) bool { return servers > len(m.ensemble.members)/2 }

// beat is what a server does twice in a tick: it looks whether the others are still there, and lets them know of it.
func (m *member) beat() {
	m.node.After(m.ticks(1)/2, m.beat)
	silent := func(s *side, ticks int) bool { return m.Elapsed()-s.heard >= m.ticks(ticks) }
	for _, f := range slices.Clone(m.followers) {
		if silent(f, m.ensemble.syncLimit) {
			m.dismiss(f)
		}
	}
	switch {
	case m.lingers():
	case m.leads && !m.isMajority(len(m.followers)+1), m.follows() && silent(m.leader, m.ensemble.syncLimit):
		m.stop()
	case m.leader != nil && !m.joined && silent(m.leader, 1):
		m.leader.close()
		m.leader = nil
	}
	if m.leads {
		for _, f := range m.followers {
			f.tell("ping", f.other.of.pong)
		}
	} else if m.leader == nil {
		if m.asked == len(m.ensemble.members)-1 {
			m.asked = 0
		}
		m.look()
	}
}

// pong answers a ping with the sessions that this server has heard of.
func (m *member) pong() {
	touched := m.touched
	m.touched = nil
	leader := m.leader.other.of
	m.leader.tell(fmt.Sprintf("alive, sessions %d", len(touched)), func() {
		for i := range touched {
			leader.touch(&touched[i], leader.now())
		}
	})
}

// look asks the next server to be the leader. Whoever has more on record agrees, or is first among equals.
func (m *member) look() {
	if m.asked == len(m.ensemble.members)-1 || m.node.Crashed() {
		return
	}
	m.asked++
	other := m.ensemble.members[(m.rank+m.asked)%len(m.ensemble.members)]
	m.leader, m.joined = m.dial(other), false
	at, epoch, length := m.leader.other, m.lastEpoch(), len(m.log)
	m.leader.tell(fmt.Sprintf("join epoch %d, log %d", epoch, length), func() {
		better := other.lastEpoch() > epoch || other.lastEpoch() == epoch &&
			(len(other.log) > length || len(other.log) == length && other.rank < m.rank)
		agrees := other.leads && epoch <= other.epoch || better && !other.follows() && other.Elapsed() >= other.abstains
		if agrees && !other.lingers() { // nobody follows a leader without a quorum of votes
			other.accept(at)
		} else {
			at.close()
		}
	})
}

// follows reports whether a server has a leader, or one that it would have.
func (m *member) follows() bool { return m.leader != nil && m.joined }

// accept takes a follower, or one that would have the server lead.
func (m *member) accept(f *side) {
	if m.leader != nil {
		m.leader.close()
		m.leader = nil
	}
	if !m.leads && len(m.followers) == 0 {
		m.ensemble.epoch++
		m.agreed, m.epoch = m.epoch, m.ensemble.epoch
	}
	m.followers, f.acked = append(m.followers, f), -1
	epoch, log, applied, serving := m.epoch, slices.Clip(m.log), m.applied, m.serving
	f.tell(fmt.Sprintf("epoch %d, log %d, committed %d", epoch, len(log), applied), func() {
		f.other.of.join(epoch, log, applied, serving)
	})
}

// join follows who has agreed to lead, and takes over what that one has on record.
func (m *member) join(epoch int64, log []transaction, applied int, serving bool) {
	if m.leads { // it was elected after it had asked, and that log may lack what it has committed since
		m.leader.close()
		m.leader = nil
		return
	}
	for _, f := range slices.Clone(m.followers) {
		m.dismiss(f)
	}
	if epoch < m.epoch { // it has agreed to a later one, so there has to be another vote
		m.leader.tell(fmt.Sprintf("epoch %d is past", epoch), m.leader.other.of.stop)
		m.leader.close()
		m.leader = nil
		return
	}
	m.joined, m.epoch, m.log = true, epoch, log
	m.carryOut(applied)
	m.serving = serving
	m.acknowledge()
}

func (m *member) acknowledge() {
	if m.leader == nil {
		return // a fault has struck meanwhile
	}
	at, n := m.leader.other, len(m.log)
	m.leader.tell(fmt.Sprintf("ack %d", n), func() {
		at.acked = n
		at.of.count()
	})
}

// dismiss parts with a follower.
func (m *member) dismiss(f *side) {
	f.close()
	// A copy, because a write to a broken connection gets here from inside a loop over the followers.
	m.followers = slices.DeleteFunc(slices.Clone(m.followers), func(other *side) bool { return other == f })
	if len(m.followers) == 0 {
		m.withdraw()
	}
}

// withdraw ends the standing of a server that has not come to lead. Nobody else can lead in that epoch.
func (m *member) withdraw() {
	if !m.leads && m.agreed != 0 {
		m.epoch = m.agreed
	}
	m.agreed = 0
}

// stop ends everything that the server does for clients and for other servers.
func (m *member) stop() {
	for _, f := range m.followers {
		f.close()
	}
	if m.leader != nil {
		m.leader.close()
	}
	m.forget()
	m.hangUp()
}

// forget is what the end of the process does to what is not on record.
func (m *member) forget() {
	m.withdraw()
	m.leads, m.serving, m.followers, m.leader, m.syncs = false, false, nil, nil, nil
	m.touched, m.stalled = nil, nil
	m.asked = 0
	m.stopTimer()
}

// restarted begins anew with what is on record, or with nothing.
func (m *member) restarted(empty bool) {
	m.forget()
	if empty {
		m.log, m.applied = nil, 0
	}
	m.beat()
}

// propose puts a transaction at the end of the log and has the followers do the same.
func (m *member) propose(by *conn, do func(*Server)) {
	t := transaction{m.epoch, m.now().Wall, by, do}
	m.log = append(m.log, t)
	for _, f := range m.followers {
		f.tell(fmt.Sprintf("propose %d", len(m.log)), func() {
			follower := f.other.of
			follower.log = append(follower.log, t)
			follower.acknowledge()
		})
	}
}

// count finds out what a majority has on record. The server leads as soon as there is one. What an earlier leader has
// left behind counts only with something of the present one on top.
func (m *member) count() {
	acked := []int{len(m.log)}
	for _, f := range m.followers {
		if f.acked >= 0 {
			acked = append(acked, f.acked)
		}
	}
	switch {
	case !m.isMajority(len(acked)):
		return
	case !m.leads:
		m.leads = true
		zxid := m.epoch << 32
		m.propose(nil, func(s *Server) { s.member.begin(zxid) })
		return
	}
	slices.Sort(acked)
	n := acked[len(acked)-len(m.ensemble.members)/2-1]
	if n <= m.applied || m.log[n-1].epoch != m.epoch {
		return
	}
	for _, f := range m.followers {
		f.tell(fmt.Sprintf("commit %d", n), func() { f.other.of.commit(n) })
	}
	m.commit(n)
}

// begin goes on with the numbers of a new leader. That one shows it at once, a follower with the next transaction.
func (m *member) begin(zxid int64) {
	if m.leads {
		m.zxid = zxid
	} else {
		m.begins = zxid
	}
}

// commit carries out what a majority has on record.
func (m *member) commit(n int) {
	begins := !m.serving
	m.serving = true
	m.carryOut(n)
	if begins && m.leads {
		m.ensemble.elected = m.world.Now()
		m.state.renewSessions(m.now())
		m.wind()
	}
	for len(m.syncs) > 0 && m.syncs[0].transactions <= m.applied {
		do := m.syncs[0].do
		m.syncs = m.syncs[1:]
		do()
	}
}

func (m *member) carryOut(n int) {
	for m.applied < n {
		t := m.log[m.applied]
		m.again = m.applied < m.ensemble.done
		m.applied++
		m.ensemble.done = max(m.ensemble.done, m.applied)
		m.stamp = t.wall
		if m.begins != 0 {
			m.zxid, m.begins = m.begins, 0
		}
		t.do(m.Server)
		m.again, m.stamp = false, 0
		if t.by != nil && t.by.server == m.Server {
			t.by.answered()
		}
		stalled := m.stalled
		m.stalled = nil
		for _, c := range stalled {
			m.goOn(c)
		}
	}
}

// side is one end of a connection between two servers. What travels is said in words, for whoever reads the trace. What
// it does when it arrives waits at the other end, in the order in which it was sent.
type side struct {
	of     *member
	other  *side
	port   *sim.ServiceConn // nil until the connection has reached this end
	early  []string         // what was said before
	coming []func()
	heard  time.Duration // when there was a word from the other end, by the clock of this one
	acked  int           // how much of the log the other end has on record; -1 = it has not said that it follows
	closed bool
}

// dial opens a connection to another server.
func (m *member) dial(to *member) *side {
	s := &side{of: m, heard: m.Elapsed()}
	s.other = &side{of: to, other: s, heard: to.Elapsed()}
	s.port = m.node.Connect(to.node, s)
	m.ensemble.dialled[s.port.ID()] = s.other
	return s
}

// reached takes up a connection from another server; nil when it is a client's.
func (m *member) reached(conn *sim.ServiceConn) sim.Session {
	s := m.ensemble.dialled[conn.ID()]
	if s == nil {
		return nil
	}
	delete(m.ensemble.dialled, conn.ID())
	s.port = conn
	for _, text := range s.early {
		conn.Write([]byte(text))
	}
	return s
}

// tell sends something to the other end, and has it done there when it arrives.
func (s *side) tell(text string, do func()) {
	s.other.coming = append(s.other.coming, do)
	if s.port == nil {
		s.early = append(s.early, text)
	} else {
		s.port.Write([]byte(text))
	}
}

func (s *side) close() {
	s.closed = true
	if s.port != nil {
		s.port.Close()
	}
}

// Command is never used: servers have no direct transport.
func (s *side) Command([]string) (reply any, raw []byte, later bool) { return errNoDirect, nil, false }

// Bytes does what one message says.
func (s *side) Bytes([]byte) {
	do := s.coming[0]
	s.coming = s.coming[1:]
	s.heard = s.of.Elapsed()
	if !s.closed {
		do()
	}
}

// Closed tells that the other server is gone, or does not want to lead. Who has lost its leader looks for another one
// at its next beat.
func (s *side) Closed() {
	m := s.of
	switch {
	case s.closed:
	case m.leader == s && !m.joined:
		m.leader = nil
		m.look()
	case m.leader == s:
		m.stop()
	default:
		m.dismiss(s)
	}
}
