package runner

import (
	"cmp"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// ZooKeeper's usual syncLimit, minSessionTimeout and maxSessionTimeout.
const usualSyncTicks, fewestSessionTicks, mostSessionTicks = 5, 2, 20

// ticksPerLease makes the lease of a scenario a session timeout that the server grants.
const ticksPerLease = 4

// pingsPerSession is how often a client library pings within its session timeout.
const pingsPerSession = 3

func syncTimeoutOf(s *scenarios.Scenario) time.Duration {
	if s.DefaultZooKeeper && s.SyncLimit == 0 {
		return cmp.Or(s.SyncTimeout, usualSyncTicks*zookeeper.DefaultTick)
	}
	return s.SyncTimeout
}

func tickOf(s *scenarios.Scenario) time.Duration {
	tick := s.SessionTimeout() / ticksPerLease
	if s.DefaultZooKeeper && s.SyncLimit == 0 && s.SessionTimeout() >= fewestSessionTicks*zookeeper.DefaultTick {
		tick = zookeeper.DefaultTick
	}
	if timeout := syncTimeoutOf(s); timeout != 0 {
		return min(tick, timeout/usualSyncTicks)
	}
	return tick
}

// UnusualTick is the tick of the scenario's ZooKeeper; 0 if that is the default, or if there is no ZooKeeper.
func UnusualTick(s *scenarios.Scenario) time.Duration {
	tick := tickOf(s)
	if s.Server != scenarios.ZooKeeperMachine || tick == zookeeper.DefaultTick {
		return 0
	}
	return tick
}

// sessionSpread is how far apart the clients connect before the run. One ping interval gives the pings any phase.
func (c *testCase) sessionSpread() time.Duration {
	if !c.scenario.DefaultZooKeeper || c.scenario.Server != scenarios.ZooKeeperMachine {
		return 0
	}
	return c.scenario.SessionTimeout() / pingsPerSession
}

// drawConnectTime is the simulated time at which a machine first connects; 0 = it does so at once.
func (r *run) drawConnectTime(node *sim.Node) time.Duration {
	spread := r.sessionSpread()
	if spread == 0 {
		return 0
	}
	return -preparation - sim.NewStream(r.setup.Seed, "zookeeper/age/"+node.Name()).Duration(sim.Range{Max: spread})
}

func (c *client) awaitConnectTime() {
	wait := c.connectsAt - c.run.world.Now()
	if c.connectsAt != 0 && wait > 0 {
		_ = impl.Sleep(c.process.Context(), c.process.Clock(), wait) // the dial that follows looks at the machine
	}
}
