package mechanism

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// reconstruct makes evidence about a lock on one Redis server from its history, which has the commands that changed
// data. Reads, replies and source lines are missing, and expiries are inferred from the TTLs.
func reconstruct(tl *timeline.Timeline, lock string) *evidence.Log {
	r := &replay{tl: tl, log: &evidence.Log{Servers: 1}, keys: map[string]*written{}}
	var e *evidence.Entry
	for i := range tl.Events {
		event := &tl.Events[i]
		if is, _, goesOn := readFailover(event); is {
			r.log.Failovers = append(r.log.Failovers, evidence.Failover{Time: event.Time, Fault: event.Index})
			r.failedOver, r.split = event.Index, r.split || goesOn
		}
		if event.F != history.Request || event.Key != lock || event.Call == 0 || event.Command == "" {
			continue
		}
		if e == nil || e.Time != event.Time || e.Call != event.Call { // else it is part of the same script
			r.commit(e)
			e = r.request(event)
		}
		args := append([]string{event.Command}, strings.Fields(event.Value)...)
		if len(args) == 1 {
			args = append(args, lock)
		}
		e.Through, e.Nested, e.Args = event.Index, append(e.Nested, evidence.Command{Args: args}), append(e.Args, args...)
		r.execute(e, args)
	}
	r.commit(e)
	for _, key := range slices.Sorted(maps.Keys(r.keys)) {
		if k := r.keys[key]; k.expires != 0 && k.expires < tl.Events[len(tl.Events)-1].Time {
			r.vanish(key, evidence.Expired, k.expires)
		}
	}
	slices.SortStableFunc(r.log.Entries, func(a, b evidence.Entry) int { return cmp.Compare(a.Time, b.Time) })
	return r.log
}

// store is the name of the server in reconstructed evidence.
const store = "redis"

// replay follows the keys through the commands of a history.
type replay struct {
	tl         *timeline.Timeline
	log        *evidence.Log
	keys       map[string]*written
	touched    []string // by the entry under way
	failedOver int64    // index of the latest failover
	split      bool     // a demoted primary has kept serving
}

// written is a key as far as the commands tell.
type written struct {
	text         string
	members      []evidence.Member
	ttl, expires time.Duration // 0 = none
	client       string
	index        int64 // of the latest write
}

func (r *replay) request(event *history.Event) *evidence.Entry {
	e := &evidence.Entry{
		Kind: evidence.Executed, Server: store, Client: event.Node, Call: event.Call, Time: event.Time,
		Sent: event.Time - event.Wait, After: event.Index - 1, SentAfter: event.Index - 1, Arrived: event.Time,
	}
	at, _ := r.tl.Position(event.Index)
	for ; at > 0 && r.tl.Events[at-1].Time > e.Sent && r.tl.Events[at-1].Index > e.Call; at-- {
		e.SentAfter = r.tl.Events[at-1].Index - 1
	}
	return e
}

// commit records an entry with what it has left of the keys that it touched.
func (r *replay) commit(e *evidence.Entry) {
	if e == nil {
		return
	}
	if len(e.Nested) == 1 {
		e.Nested = nil
	}
	for _, key := range r.touched {
		c := evidence.Change{Store: store, Key: key}
		if k := r.keys[key]; k != nil {
			c.After = &evidence.Value{Data: k.text, TTL: k.ttl, Deadline: int64(k.expires)}
			if k.members != nil {
				c.After.Data, c.After.Collection, c.After.Members = fmt.Sprint(k.members), true, slices.Clone(k.members)
			}
		}
		e.Changes = append(e.Changes, c)
	}
	r.log.Entries, r.touched = append(r.log.Entries, *e), nil
}

// vanish removes a key that no request has deleted.
func (r *replay) vanish(key string, kind evidence.Kind, at time.Duration) {
	delete(r.keys, key)
	r.log.Entries = append(r.log.Entries, evidence.Entry{
		Kind: kind, Server: store, Sent: at, Time: at, Changes: []evidence.Change{{Store: store, Key: key}},
	})
}

func (r *replay) touch(key string) {
	if !slices.Contains(r.touched, key) {
		r.touched = append(r.touched, key)
	}
}

func (r *replay) execute(e *evidence.Entry, args []string) {
	verb, key := args[0], args[1]
	switch {
	case strings.HasPrefix(verb, "EVAL"), strings.HasPrefix(verb, "FCALL"):
		return // its commands are on record
	case verb == "DEL", verb == "UNLINK":
	case verb == "GETDEL", verb == "DELEX", verb == "DELIFEQ":
		args = args[:2]
	default:
		r.lookUp(e, key, args)
		r.write(e, key, args)
		return
	}
	for _, key := range args[1:] {
		if r.keys[key] != nil {
			r.touch(key)
			delete(r.keys, key)
		}
	}
}

// lookUp removes a key that must have been gone before a command.
func (r *replay) lookUp(e *evidence.Entry, key string, args []string) {
	k := r.keys[key]
	if k == nil || slices.Contains(r.touched, key) || strings.Contains(args[0], "EXPIRE") || removes(args[0]) {
		return // these change a key only if it exists
	}
	const slack = 20 // clocks drift by less than one part in so many
	rival := k.client != e.Client
	absent := args[0] == "SETNX" || args[0] == "SET" && slices.ContainsFunc(args[2:], func(arg string) bool {
		return strings.EqualFold(arg, "NX")
	})
	switch {
	case k.expires != 0 && (e.Time > k.expires || (rival || absent) && e.Time >= k.expires-k.ttl/slack):
		r.vanish(key, evidence.Expired, min(k.expires, e.Time))
	case absent, rival && (r.split || r.failedOver > k.index):
		r.vanish(key, evidence.Restored, e.Time)
	}
}

func removes(verb string) bool {
	return slices.Contains([]string{"HDEL", "SREM", "ZREM", "LREM"}, verb)
}

func (r *replay) write(e *evidence.Entry, key string, args []string) {
	verb, k := args[0], r.keys[key]
	if k == nil && removes(verb) {
		return
	} else if k == nil {
		k = &written{}
		r.keys[key] = k
	}
	r.touch(key)
	k.client, k.index = e.Client, e.Through
	stamp, member := strconv.FormatInt(e.Through, 10), args[len(args)-1]
	if verb[0] == 'H' && len(args) > 2 {
		member = args[2]
	}
	is := func(m evidence.Member) bool { return m.Name == member }
	switch verb {
	case "SET", "GETSET", "SETNX", "SETEX", "PSETEX":
		k.text, k.members = stamp, nil
		if !slices.ContainsFunc(args, func(arg string) bool { return strings.EqualFold(arg, "KEEPTTL") }) {
			k.ttl, k.expires = 0, 0
		}
	case "HSET", "HMSET", "HSETNX", "HINCRBY", "HINCRBYFLOAT", "SADD", "ZADD", "LPUSH", "RPUSH":
		k.members = append(slices.DeleteFunc(k.members, is), evidence.Member{Name: member, Value: stamp})
	case "HDEL", "SREM", "ZREM", "LREM":
		if k.members = slices.DeleteFunc(k.members, is); len(k.members) == 0 {
			delete(r.keys, key)
		}
	case "PERSIST":
		k.ttl, k.expires = 0, 0
	case "GETEX", "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT":
	default:
		k.text, k.members = stamp, nil
	}
	if ttl, sets := ttlOf(args); sets {
		if k.ttl, k.expires = cmp.Or(ttl, r.tl.Header.Lease), 0; k.ttl > 0 {
			k.expires = e.Time + k.ttl
		}
	}
}

// ttlOf is the TTL that a command sets, 0 if it is given as a point in time.
func ttlOf(args []string) (ttl time.Duration, sets bool) {
	unit, at := args[0], 2
	if unit == "SET" || unit == "GETEX" {
		i := slices.IndexFunc(args[2:], func(arg string) bool {
			return slices.Contains([]string{"EX", "PX", "EXAT", "PXAT"}, strings.ToUpper(arg))
		})
		if i < 0 {
			return 0, false
		}
		unit, at = strings.ToUpper(args[2+i]), i+3
	} else if !strings.Contains(unit, "EXPIRE") && !strings.HasSuffix(unit, "SETEX") {
		return 0, false
	}
	if at >= len(args) || strings.HasSuffix(unit, "AT") {
		return 0, true
	}
	n, _ := strconv.ParseInt(args[at], 10, 32)
	if unit[0] == 'P' {
		return time.Duration(n) * time.Millisecond, true
	}
	return time.Duration(n) * time.Second, true
}
