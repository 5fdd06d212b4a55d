package locker

import (
	"crypto/rand" //nolint:depguard // only for Production
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/impl"
)

// Production returns the real clock, randomness and goroutines.
func Production() impl.Environment {
	return impl.Environment{
		Clock:  newSystemClock(),
		Random: rand.Reader,
		Go:     func(f func()) { go f() }, // production: the simulation sets Go
	}
}

// Process returns "host:pid", by which Inspect names a holder.
func Process() string {
	host, _ := os.Hostname() // without one, the process ID still helps
	return host + ":" + strconv.Itoa(os.Getpid())
}

// Fields is a set of fields of impl.Environment.
type Fields uint

// The fields that a lock can need.
const (
	NeedClock Fields = 1 << iota
	NeedRandom
	NeedGo
	NeedRedis
	NeedRedises
	NeedZooKeeper
	NeedSessionEvents
	NeedDial
	NeedServers

	NeedRuntime = NeedClock | NeedRandom | NeedGo
)

// CheckEnvironment returns an error that names each needed field that env lacks, and a value for it.
func CheckEnvironment(lock string, env impl.Environment, needed Fields) error {
	hasRedises := len(env.Redises) > 0
	for _, server := range env.Redises {
		hasRedises = hasRedises && server != nil
	}
	var missing []string
	for _, f := range []struct {
		field  Fields
		isSet  bool
		advice string
	}{
		{NeedClock, env.Clock != nil, "Clock to clockwork.NewRealClock()"},
		{NeedRandom, env.Random != nil, "Random to crypto/rand.Reader"},
		{NeedGo, env.Go != nil, "Go to func(f func()) { go f() }"},
		{NeedRedis, env.Redis != nil, "Redis to redislock.FromGoRedis(client)"},
		{NeedRedises, hasRedises, "Redises to one redislock.FromGoRedis(client) for each server"},
		{NeedZooKeeper, env.ZooKeeper != nil, "ZooKeeper to the connection from zk.Connect"},
		{NeedSessionEvents, env.SessionEvents != nil, "SessionEvents to the channel from zk.Connect"},
		{NeedDial, env.Dial != nil, "Dial to the DialContext of a net.Dialer"},
		{NeedServers, len(env.Servers) > 0, "Servers to the addresses of the servers"},
	} {
		if needed&f.field != 0 && !f.isSet {
			missing = append(missing, f.advice)
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("%s: the Environment is incomplete; set %s", lock, strings.Join(missing, ", "))
	}
	return nil
}
