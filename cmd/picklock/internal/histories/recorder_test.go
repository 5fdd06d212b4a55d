package histories_test

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// style is how a test program writes down what its clients saw.
type style struct {
	edn            bool
	names          string // none, key, pair, map, value, reply or receipt
	tokens         string // none, field, map or value
	leases         string // call, reply or both
	renew          string // the name of that operation
	owners         bool
	renumbers      bool // as Jepsen does after an unknown outcome
	keylessRenewal bool
	refusesByFalse bool
}

// object writes a map of names and values that are already text.
func (s style) object(members ...string) string {
	format := `"%s": %s`
	if s.edn {
		format = ":%s %s"
	}
	var parts []string
	for pair := range slices.Chunk(members, 2) {
		parts = append(parts, fmt.Sprintf(format, pair[0], pair[1]))
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

func (s style) word(format string, args ...any) string {
	if s.edn {
		return ":" + fmt.Sprintf(format, args...)
	}
	return `"` + fmt.Sprintf(format, args...) + `"`
}

func (s style) record(w *world) string {
	lines, crashes := map[time.Duration]string{}, map[int]int{}
	var times []time.Duration
	workers := w.clients
	if w.threads {
		workers *= 2 * w.locks
	}
	for _, o := range w.operations {
		worker := o.client + o.thread*w.clients
		process := worker + crashes[worker]*workers
		if s.renumbers && o.outcome == "unknown" {
			crashes[worker]++
		}
		lines[o.call], lines[o.ret] = s.event(w, o, process, false), s.event(w, o, process, true)
		times = append(times, o.call, o.ret)
	}
	slices.Sort(times)
	var file strings.Builder
	for _, at := range times {
		file.WriteString(lines[at] + "\n")
	}
	return file.String()
}

func (s style) event(w *world, o *operation, process int, isReply bool) string {
	f, kind, at := strings.Replace(o.f, "renew", s.renew, 1), "invoke", o.call
	var fields, members []string
	value := ""
	if isReply {
		kind, at = map[string]string{"ok": "ok", "refused": "fail", "error": "fail", "unknown": "info"}[o.outcome], o.ret
		switch {
		case o.outcome == "error", o.outcome == "unknown":
			fields = append(fields, "error", s.word("no-connection"))
		case o.outcome == "refused" && s.refusesByFalse:
			kind, members = "ok", append(members, "success", "false")
		}
	}
	if s.owners {
		fields = append(fields, "owner", s.word("o%d", o.client))
	}
	if w.ownLeases && o.f != "release" && (s.leases == "both" || isReply == (s.leases == "reply")) {
		fields = append(fields, "own_lease", fmt.Sprint(int64(o.lease)))
	}
	granted := isReply && o.outcome == "ok" && strings.HasSuffix(o.f, "acquire")
	switch token := fmt.Sprint(o.token); {
	case !granted:
	case s.tokens == "field":
		fields = append(fields, "token", token)
	case s.tokens == "map":
		members = append(members, "fence", token)
	case s.tokens == "value":
		value = token
	}
	switch name := s.word("l%d", o.lock); {
	case o.f == "renew" && s.keylessRenewal:
	case s.names == "key":
		fields = append(fields, "key", name)
	case s.names == "map" && !isReply, s.names == "reply" && isReply:
		members = append(members, "lock", name)
	case s.names == "receipt" && granted:
		members = append(members, "key", s.word("r%d", o.token))
	case s.names == "value" && !isReply:
		value = name
	case s.names == "pair" && !isReply:
		value = "[" + name + ", {}]"
	}
	if members != nil {
		value = s.object(members...)
	}
	if value != "" {
		fields = append(fields, "value", value)
	}
	return s.object(append([]string{
		"process", fmt.Sprint(process), "type", s.word("%s", kind), "f", s.word("%s", f), "time", fmt.Sprint(int64(at)),
	}, fields...)...)
}
