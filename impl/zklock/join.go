package zklock

import (
	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// join puts a node into the queue. After a creation without an answer it looks for the node first.
func (a *attempt) join() error {
	if a.stale != nil {
		a.node = a.stale
		return nil
	}
	if a.id == "" {
		id, err := a.newID()
		if err != nil {
			a.once = true // no use in trying again
			return err
		}
		a.id = id
	}
	if a.doubtful {
		found, err := a.find(a.id)
		if err == nil && len(found) > 0 {
			a.node = &node{path: found[0], id: a.id, session: a.session, doubtful: true}
		}
		if err != nil && err != zk.ErrNoNode || a.node != nil {
			return err
		}
	}
	if err := a.ctx.Err(); err != nil {
		return err
	}
	return a.create()
}

// create creates the node, and its directory if that is missing.
func (a *attempt) create() error {
	prefix := a.prefix
	if a.uniqueNames {
		prefix = a.dir + "/" + a.id + "-" + a.name
	}
	sent := a.clock.Now()
	path, err := a.zookeeper.Create(prefix, []byte(a.id), zk.FlagEphemeralSequential, a.acl)
	a.session = a.zookeeper.SessionID()
	switch {
	case err == nil:
		a.node, a.directories = &node{path: path, id: a.id, session: a.session, doubtful: a.doubtful}, 0
		a.committed(&a.evidence, sent)
		if _, ordered := a.position(path[len(a.dir)+1:]); !ordered {
			a.uniqueNames = true
		}
	case err == zk.ErrNodeExists && !a.uniqueNames && !a.off(counterTrusted):
		a.uniqueNames = true // the counter is at its end, and gives out one number again and again
		return nil
	case err == zk.ErrNodeExists && a.uniqueNames && a.doubtful:
		return nil // an earlier create of this attempt has arrived late
	case err == zk.ErrNoNode && a.directories < maxDirectories:
		a.directories++
		if err = a.makeDirectory(); err == zk.ErrNoNode { // an empty parent was removed meanwhile
			return nil
		}
	case !recipe.Refused(err) && err != zk.ErrSessionExpired:
		a.doubtful = !a.off(createUntracked)
	}
	return err
}

// withdraw removes what a failed attempt may have created.
func (a *attempt) withdraw() {
	n := node{id: a.id, session: a.session, doubtful: a.doubtful}
	switch {
	case a.node != nil:
		a.remove(*a.node, a.deadline(&a.evidence))
	case n.doubtful:
		a.sweep(n)
	}
}
