package forms

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock"
)

// zkTable is a lock on ZooKeeper for any key, mode and number of permits. Its nodes are named
// MODE,PERMITS,KEY,PLACE,TOKEN-NUMBER. PLACE is empty, or the number of the write node that a reader stands in for.
type zkTable struct {
	queue   zkQueue
	permits int
	holds   map[tableKey]*zkTableHold
	latest  string // the token of the latest hold of any key
}

type zkTableHold struct {
	zkQueue

	node string // "" while nothing is held
}

// zkEntry is the name of a node, taken apart.
type zkEntry struct {
	mode, key, place string
	permits          int
}

// tableName is a key as it stands in the name of a node, where a comma would end it.
func tableName(key string) string { return keyEscapes.Replace(strings.TrimPrefix(key, "/")) }

var keyEscapes = strings.NewReplacer("%", "%25", ",", "%2C")

func readEntry(node string) zkEntry {
	words := strings.Split(node, ",")
	permits, _ := strconv.Atoi(words[1])
	return zkEntry{words[0], words[2], cmp.Or(words[3], node[strings.LastIndex(node, "-")+1:]), permits}
}

func newZooKeeperTable(m *picklock.Machine, lacks Lacks) *zkTable {
	queue := zkQueue{conn: m.ZooKeeper(), dir: "/job", running: running(m), lacks: lacks}
	queue.keeper = sessionKeeper(queue.running, m, lacks)
	return &zkTable{queue, m.Permits(), map[tableKey]*zkTableHold{}, ""}
}

func newZooKeeperRequests(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	return picklock.Mutex{With: newZooKeeperTable(m, lacks).writer}
}

func newZooKeeperDowngrading(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	t, r := newZooKeeperTable(m, lacks), picklock.Request{Key: m.Key(), Permits: 1}
	mutex, reader := t.writer(r), t.side(r, "r")
	mutex.RLock, mutex.RUnlock, mutex.RUntil, mutex.RLost = reader.Lock, reader.Unlock, reader.Until, reader.Lost
	return mutex
}

func (t *zkTable) hold(key, mode string) *zkTableHold {
	if t.holds[tableKey{key, mode}] == nil {
		h := &zkTableHold{zkQueue: t.queue}
		h.keeper = &keeper{lease: t.queue.keeper.lease, running: h.running, lacks: h.lacks, unsure: t.queue.keeper.unsure}
		t.holds[tableKey{key, mode}] = h
	}
	return t.holds[tableKey{key, mode}]
}

func (t *zkTable) side(r picklock.Request, mode string) picklock.Mutex {
	r.Key = tableName(r.Key)
	h := t.hold(r.Key, mode)
	return picklock.Mutex{
		Lock: func(ctx context.Context) error { return t.enter(ctx, r, mode) },
		Unlock: func(ctx context.Context) error {
			if h.node = ""; h.lacks(tokenForEachKey) {
				h.token = t.latest
			}
			return h.unlock(ctx)
		},
		Until: h.keeper.promised, Lost: h.keeper.Lost,
		Taken: func(err error) bool { return errors.Is(err, context.DeadlineExceeded) },
	}
}

func (t *zkTable) enter(ctx context.Context, r picklock.Request, mode string) error {
	h, write, place := t.hold(r.Key, mode), "", ""
	if w := t.hold(r.Key, "w"); mode == "r" && w.node != "" && !h.lacks(writersPlace) {
		write, place = w.node, readEntry(w.node).place
	}
	name := func() string { return fmt.Sprintf("%s,%d,%s,%s,%s", mode, r.Permits, r.Key, place, rand.Text()) }
	for h.token = name(); ctx.Err() == nil; {
		start := time.Now()
		nodes, _, changed, err := h.conn.ChildrenW(h.dir)
		own := h.find(nodes)
		switch {
		case err != nil || own == "":
			(&zkShared{zkQueue: &h.zkQueue}).join(ctx)
		case write != "" && !slices.Contains(nodes, write): // its place is gone
			go h.leave(h.token)
			write, place = "", ""
			h.token = name()
		case t.admits(nodes, own):
			h.keeper.keep(start, func(ctx context.Context) (bool, error) { return nodeExists(ctx, h.conn, h.dir+"/"+own) })
			h.node, t.latest = own, h.token
			return nil
		default:
			select {
			case <-ctx.Done():
			case <-changed:
			}
		}
	}
	go h.leave(h.token)
	return ctx.Err()
}

// admits reports whether the rivals before a node leave it enough permits.
func (t *zkTable) admits(nodes []string, own string) bool {
	mine := readEntry(own)
	taken := mine.permits
	if t.queue.lacks(allPermitsFree) {
		taken = 1
	}
	for _, node := range nodes {
		e := readEntry(node)
		if e.key == mine.key && e.place < mine.place && (e.mode == "w" || mine.mode == "w") &&
			(mine.mode == "w" || node != t.hold(e.key, "w").node) {
			taken += e.permits
		}
	}
	return taken <= t.permits
}

// writer is the Mutex of a request, with the queries about its key.
func (t *zkTable) writer(r picklock.Request) picklock.Mutex {
	mutex, key := t.side(r, "w"), tableName(r.Key)
	write, read := t.hold(key, "w"), t.hold(key, "r")
	mutex.IsLocked = func(context.Context) (bool, error) {
		if t.queue.lacks(lockedOnServer) {
			return write.node != "" || read.node != "", nil
		}
		nodes, err := t.queue.nodes(false)
		taken := 0
		for _, node := range nodes {
			if e := readEntry(node); e.key == key {
				taken += e.permits
			}
		}
		return taken >= t.permits, err
	}
	mutex.IsHeld = func(context.Context) (bool, error) {
		nodes, err := t.queue.nodes(false)
		return slices.ContainsFunc(nodes, func(node string) bool {
			return t.queue.lacks(heldByToken) || node == write.node || node == read.node
		}), err
	}
	return mutex
}

// newZooKeeperCallback makes a lock that runs a function while it is held, and cancels that when the hold is lost.
func newZooKeeperCallback(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	inner := newZooKeeperQueue(m, lacks)
	mutex := picklock.Callback(m, func(ctx context.Context, section func(context.Context)) error {
		if err := inner.Lock(ctx); err != nil {
			return err
		}
		hold, end := context.WithCancel(ctx)
		defer end()
		go func(lost <-chan struct{}) {
			select {
			case <-lost:
				end()
			case <-hold.Done():
			}
		}(inner.Lost())
		if section(hold); ctx.Err() != nil && lacks(ownContext) {
			return ctx.Err()
		}
		return inner.Unlock(context.WithoutCancel(ctx))
	})
	mutex.Taken, mutex.Until = inner.Taken, inner.Until
	return mutex
}
