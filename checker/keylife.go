package checker

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// keyLife is a time in which a key existed on a server.
type keyLife struct {
	from, to time.Duration
	aside    bool
	creator  string // the machine
}

// keyLives is the recorded state of the keys of a user-supplied lock on Redis.
type keyLives struct {
	all     []*keyLife         // by their start
	written map[int][]*keyLife // by the position of a request: the keys that it left in place
	// locked and occupied are the times in which some lock key, and any key, existed: disjoint and in order.
	locked, occupied []keyLife
}

func (tl *Timeline) findKeyLives() *keyLives {
	lives, latest := &keyLives{written: map[int][]*keyLife{}}, map[slot]*keyLife{}
	for i := range tl.Events {
		e := &tl.Events[i]
		if e.F != history.Request {
			continue
		}
		for _, k := range keysOf(e) {
			life := latest[slot{e.Server, k.Key}]
			if life == nil || life.to < e.Time {
				life = &keyLife{from: e.Time, aside: k.Aside, creator: e.Node}
				latest[slot{e.Server, k.Key}], lives.all = life, append(lives.all, life)
			}
			// What is missing may keep others out too, as a token that was taken from a list.
			if k.Gone && life.creator != e.Node || k.Aside && k.Expires == 0 {
				lives.written[i] = append(lives.written[i], &keyLife{to: never.time})
			}
			if life.to = e.Time; !k.Gone {
				life.to, lives.written[i] = max(cmp.Or(k.Expires, never.time), e.Time), append(lives.written[i], life)
			}
		}
	}
	for _, life := range lives.all {
		if lives.occupied = joined(lives.occupied, *life); !life.aside {
			lives.locked = joined(lives.locked, *life)
		}
	}
	return lives
}

// joined adds a life to disjoint ones that began no later.
func joined(lives []keyLife, next keyLife) []keyLife {
	if last := len(lives) - 1; last >= 0 && next.from <= lives[last].to {
		lives[last].to = max(lives[last].to, next.to)
		return lives
	}
	return append(lives, next)
}

// lifeDuring finds the first of some disjoint lives that overlaps a period.
func lifeDuring(lives []keyLife, from, to time.Duration) (keyLife, bool) {
	k, _ := slices.BinarySearchFunc(lives, from, func(l keyLife, at time.Duration) int { return cmp.Compare(l.to, at) })
	if k == len(lives) || lives[k].from > to {
		return keyLife{}, false
	}
	return lives[k], true
}

// lastsUntil is when nothing can be left of the write at a position: its keys are gone, and so is any lock key to which
// a release can have moved it.
func (lives *keyLives) lastsUntil(write int) (end time.Duration) {
	for _, life := range lives.written[write] {
		end = max(end, life.to)
		if next, locked := lifeDuring(lives.locked, life.to, life.to); locked {
			end = max(end, next.to)
		}
	}
	return end
}
