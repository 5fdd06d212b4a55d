package ownership

import (
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
)

// Presence is the recorded state of the keys of a user-supplied lock on Redis.
type Presence struct {
	index *keys.Index
	// locked and occupied are the times in which some lock key, and any key, existed: disjoint and in order.
	locked, occupied []keys.Life
}

// Presence says when keys existed, whoever had them.
func (r *Record) Presence() *Presence {
	lives := &Presence{index: r.index}
	for _, life := range r.index.Lives() {
		if lives.occupied = joined(lives.occupied, *life); !life.First.Aside {
			lives.locked = joined(lives.locked, *life)
		}
	}
	return lives
}

// joined adds a life to disjoint ones that began no later.
func joined(lives []keys.Life, next keys.Life) []keys.Life {
	if last := len(lives) - 1; last >= 0 && next.From <= lives[last].To {
		lives[last].To = max(lives[last].To, next.To)
		return lives
	}
	return append(lives, next)
}

// lifeDuring finds the first of some disjoint lives that overlaps a period.
func lifeDuring(lives []keys.Life, from, to time.Duration) (keys.Life, bool) {
	k := sort.Search(len(lives), func(i int) bool { return lives[i].To >= from })
	if k == len(lives) || lives[k].From > to {
		return keys.Life{}, false
	}
	return lives[k], true
}

// LastsUntil is when nothing can be left of the write at a position: its keys are gone, and so is any lock key to which
// a release can have moved it.
func (lives *Presence) LastsUntil(write int) (end time.Duration) {
	for _, v := range lives.index.At(write) {
		// What is missing may keep others out too, as a token that was taken from a list.
		life := v.Life
		if v.Gone && life.First.Request.Node != v.Request.Node || v.Aside && v.Expires == 0 {
			return keys.Forever
		} else if v.Gone {
			continue
		}
		end = max(end, life.To)
		if next, locked := lifeDuring(lives.locked, life.To, life.To); locked {
			end = max(end, next.To)
		}
	}
	return end
}

// Occupied reports whether any key existed at some time of a period.
func (lives *Presence) Occupied(from, to time.Duration) bool {
	_, occupied := lifeDuring(lives.occupied, from, to)
	return occupied
}
