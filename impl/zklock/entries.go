package zklock

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// Entries returns what the catalogue is to know of this package.
func Entries() []impl.Entry {
	return []impl.Entry{fairEntry(), pollingEntry(), repairedEntry(), herdEntry(), goZooKeeperEntry(), lockerEntry()}
}

var nodeKnob = impl.Knob{Name: "node", Default: "lock-", About: "the name prefix of the lock's nodes"}

// place is where a lock stands and what it stands on: what all locks here are made from.
type place struct {
	zookeeper impl.ZooKeeper
	clock     clockwork.Clock
	start     func(func())
	acl       []zk.ACL
	dir       string // the path of the lock, whose children its nodes are
	prefix    string // the path of its nodes, without the number that the server appends
}

func newPlace(
	entry impl.Entry, env impl.Environment, s impl.Settings, needed locker.Fields,
) (place, *impl.KnobReader, error) {
	if err := entry.Validate(s); err != nil {
		return place{}, nil, err
	}
	knobs := entry.ReadKnobs(s)
	acl, err := aclOf(s, knobs)
	if err != nil {
		return place{}, nil, fmt.Errorf("%s: %w", entry.Name, err)
	}
	if err := locker.CheckEnvironment(entry.Name, env, needed|locker.NeedZooKeeper); err != nil {
		return place{}, nil, err
	}
	p := place{zookeeper: env.ZooKeeper, clock: env.Clock, start: env.Go, acl: acl}
	p.locate(s.Name, knobs.Text(nodeKnob.Name))
	return p, knobs, nil
}

// locate sets the paths for a lock's name and the name prefix of its nodes.
func (p *place) locate(name, node string) {
	p.dir = "/" + strings.TrimPrefix(name, "/")
	p.prefix = p.dir + "/" + node
}

// makeDirectory makes the node of the lock, and those above it as far as they are missing.
func (p *place) makeDirectory() error { return p.makePath(p.dir) }

func (p *place) makePath(path string) error {
	_, err := p.zookeeper.Create(path, nil, 0, p.acl)
	if parent := path[:strings.LastIndex(path, "/")]; err == zk.ErrNoNode && parent != "" {
		if err := p.makePath(parent); err != nil {
			return err
		}
		_, err = p.zookeeper.Create(path, nil, 0, p.acl)
	}
	if err == zk.ErrNodeExists {
		return nil
	}
	return err
}

// maxDirectories is how often one attempt makes the directory again after somebody has deleted it.
const maxDirectories = 3

// without reports whether a safeguard is switched off.
func without(settings impl.Settings, ablation string) bool {
	return slices.Contains(settings.Ablations, ablation)
}

// longest is above every pause that somebody may want.
const longest = 24 * time.Hour
