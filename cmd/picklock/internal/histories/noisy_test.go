package histories_test

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"strings"
)

// This file draws short histories in which any call can have a wrong result. Nobody knows their right verdicts, so they
// serve the tests that compare two answers.

// noisyFlags are the ways in which such a history is checked.
var noisyFlags = []string{
	"", "--lease 2s", "--guarantee reentrant", "--guarantee fenced --lease 2s", "--model mutex", "--model fenced",
	"--model timed-lease --lease 2s",
}

// noisyCall takes 10 ms.
type noisyCall struct {
	start          int // in ms
	request, reply map[string]any
}

type noisyHistory []noisyCall

func (h noisyHistory) String() string {
	var file strings.Builder
	lines := json.NewEncoder(&file)
	for _, c := range h {
		invocation, result := maps.Clone(c.request), maps.Clone(c.request)
		invocation["type"], invocation["time"], result["time"] = "invoke", c.start, c.start+10
		maps.Copy(result, c.reply)
		for _, event := range []map[string]any{invocation, result} {
			if err := lines.Encode(event); err != nil {
				panic(err)
			}
		}
	}
	return file.String()
}

// noisyRecorder has three workers, two locks, and a style of recording.
type noisyRecorder struct {
	*rand.Rand
	owners    []string // by worker
	nameField string   // without one there is a single lock
	extraCall string
	extras    map[string]any // in each grant
	renumbers bool
	expires   bool // a hold ends 2 s after its grant, whatever renewals there are

	processes [3]int
	holders   map[string]int // by lock
	granted   map[string]int // by lock, in ms
	token     int
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func drawNoisyHistory(seed uint64) (h noisyHistory) {
	random := rand.New(rand.NewPCG(seed, 2))
	r := noisyRecorder{
		Rand: random, processes: [3]int{0, 1, 2}, holders: map[string]int{}, granted: map[string]int{},
		renumbers: random.IntN(3) == 0, expires: random.IntN(2) == 0,
		owners:    pick(random, nil, nil, []string{"x", "y", "z"}, []string{"x", "x", "y"}),
		nameField: pick(random, "", "", "", "", "key", "key", "key", "value"),
		extraCall: pick(random, "release", "renew", "renew", "renew", "touch"),
		extras: pick(random, nil, nil, nil, map[string]any{"ttl": 300}, map[string]any{"ttl": 30},
			map[string]any{"lease": 7587869165392816645}, map[string]any{"expires_at": 1767225610}),
	}
	now := 0
	for range 3 + random.IntN(8) {
		now += pick(random, 20, 20, 400, 1200, 2400)
		h = append(h, r.drawCall(now))
	}
	return h
}

func (r *noisyRecorder) drawCall(now int) noisyCall {
	lock := "a"
	if r.nameField != "" {
		lock = pick(r.Rand, "a", "b")
	}
	worker := r.IntN(3)
	if r.expires && now >= r.granted[lock]+2000 {
		delete(r.holders, lock)
	}
	holder, held := r.holders[lock]
	if held && r.IntN(2) == 0 {
		worker = holder
	}
	holds := held && worker == holder
	f := pick(r.Rand, "acquire", "try-acquire")
	switch {
	case r.IntN(6) == 0:
		f = pick(r.Rand, "acquire", "release", r.extraCall)
	case holds:
		f = pick(r.Rand, "release", r.extraCall, r.extraCall)
	}
	if f == "renew" && r.IntN(4) == 0 { // another worker acts as a watchdog
		worker = (worker + 1) % len(r.processes)
	}
	acquires := strings.HasSuffix(f, "acquire")
	outcome := "fail"
	switch {
	case r.IntN(8) == 0:
		outcome = pick(r.Rand, "ok", "ok", "fail", "error", "info")
	case f == "renew":
		outcome = pick(r.Rand, "ok", "ok", "error", "info")
	case acquires && !held, !acquires && holds:
		outcome = "ok"
	}

	c := noisyCall{now, map[string]any{"process": r.processes[worker], "f": f}, map[string]any{"type": outcome}}
	if r.owners != nil {
		c.request["owner"] = r.owners[worker]
	}
	if r.nameField != "" && (acquires || f == "release") {
		c.request[r.nameField] = lock
	}
	switch {
	case outcome == "error":
		c.reply["type"], c.reply["error"] = "fail", "timeout"
	case outcome == "info" && r.renumbers:
		r.processes[worker] += len(r.processes)
	case outcome == "ok" && acquires:
		r.holders[lock], r.granted[lock] = worker, now
		if r.token == 0 || r.IntN(8) > 0 {
			r.token++
		}
		c.reply["token"] = r.token
		maps.Copy(c.reply, r.extras)
	case outcome == "ok" && f == "release":
		delete(r.holders, lock)
	}
	return c
}
