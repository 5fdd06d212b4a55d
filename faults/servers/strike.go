package servers

import (
	"path"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// foreign is what a third party writes.
const foreign = "foreign"

var conditions = map[faults.Kind]redis.Condition{
	faults.Loading: redis.Loading, faults.OutOfMemory: redis.OutOfMemory, faults.Busy: redis.Busy,
	faults.NoReplicas: redis.NoReplicas, faults.Misconf: redis.Misconf, faults.ClusterDown: redis.ClusterDown,
}

// StrikeRedis carries out a fault that is about what a Redis knows, and reports whether there was something to strike.
func StrikeRedis(m *redis.Machine, fault faults.Fault) bool {
	if condition, refuses := conditions[fault.Kind]; refuses {
		m.Refuse(condition, fault.For)
		return condition != redis.ClusterDown || m.InCluster()
	}
	did := func(args ...string) bool {
		reply := m.ThirdParty(args...)
		return reply != nil && reply != int64(0)
	}
	switch fault.Kind {
	case faults.RollBack:
		return m.RollBack(fault.By)
	case faults.Evict:
		return m.Evict(fault.Path)
	case faults.DelayExpiry:
		m.DelayExpiry(fault.By)
		return true
	case faults.MigrateSlots:
		return m.MigrateSlots(fault.For)
	case faults.AddPath:
		if fault.List {
			return !did("EXISTS", fault.Path) && did("RPUSH", fault.Path, foreign)
		}
		return did("SET", fault.Path, foreign, "NX")
	case faults.RemovePath:
		_, live := m.Contents()[fault.Path]
		removed := did("DEL", fault.Path)
		m.Remove(fault.Path) // from the other databases
		return removed || live
	case faults.PresetCounter:
		return did("SET", fault.Path, strconv.FormatInt(fault.Count, 10))
	}
	return false
}

// StrikeZooKeeper is StrikeRedis for a ZooKeeper. The client is the one whose session the fault ends.
func StrikeZooKeeper(m *zookeeper.Machine, client *sim.Node, fault faults.Fault) bool {
	switch fault.Kind {
	case faults.ExpireSession:
		expired := false
		for _, session := range m.SessionsOf(client) {
			expired = m.ExpireSession(session.ID) || expired
		}
		return expired
	case faults.PresetCounter:
		m.MakePath(fault.Path)
		return m.SetCounter(fault.Path, int32(fault.Count))
	case faults.AddPath:
		return m.MakePath(fault.Path)
	case faults.RemovePath:
		return m.Delete(oldest(m, fault.Path)) == zookeeper.OK
	}
	return false
}

// oldest finds the child that was created first, where the last part of a path is a star.
func oldest(m *zookeeper.Machine, wanted string) string {
	dir, last := path.Split(wanted)
	if last != "*" {
		return wanted
	}
	dir = strings.TrimSuffix(dir, "/")
	var first string
	var created int64
	for _, name := range m.Children(dir) {
		if _, stat, ok := m.Peek(dir + "/" + name); ok && (first == "" || stat.Czxid < created) {
			first, created = dir+"/"+name, stat.Czxid
		}
	}
	return first
}
