package zookeeper

import (
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// resume lets the threads of a frozen server go on in an order that the seed draws, as those of ZooKeeper do.
//
//   - The session tracker usually runs before the overdue pings are read (SessionTrackerImpl.run). It marks the overdue
//     sessions as closing, so a leader reports them as expired before that is committed.
//   - A leader looks at its quorum only once in a tick (Leader.lead). If the freeze has outlasted the sync limit, it
//     can therefore go on answering while its followers elect another one. That one knows of no expiry, and so revives
//     the sessions. If the old leader steps down first, its longer log wins the election, and the expiry stands.
func (m *Machine) resume() {
	// The time keeps the cases that share a seed from all having one order.
	order := sim.NewStream(sim.Mix(m.world.Seed(), uint64(m.world.Now()), 0), "resume/"+m.node.Name())
	const trackerFirst, resumptions = 14, 15 // as measured on a standalone server
	if order.Chance(trackerFirst, resumptions) {
		m.expireOverdue()
	}
	if m.member != nil && m.member.leads && order.Chance(1, 2) {
		m.member.leadsUntil = m.Elapsed() + time.Duration(order.Between(0, int64(m.member.ticks(1))))
	}
}

// lingers reports whether a leader has lost its quorum in a freeze, and has not noticed yet.
func (m *member) lingers() bool {
	return m.leads && !m.isMajority(len(m.followers)+1) && m.Elapsed() < m.leadsUntil
}
