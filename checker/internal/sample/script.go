// Package sample makes histories for the tests of the checker and its packages.
package sample

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// ParseScript reads the events of a script.
func ParseScript(script string) (*history.History, error) {
	h := &history.History{}
	for n, line := range strings.Split(strings.TrimSpace(script), "\n") {
		fields := strings.Fields(line)
		if len(fields) == 0 || fields[0][0] == '#' {
			continue
		}
		e, err := parseEvent(fields)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", n+1, err)
		}
		e.Index = int64(len(h.Events))
		h.Events = append(h.Events, e)
	}
	return h, nil
}

func parseEvent(fields []string) (history.Event, error) {
	var e history.Event
	if len(fields) < 4 {
		return e, fmt.Errorf("want TIME WHO TYPE F, got %q", fields)
	}
	at, err := time.ParseDuration(fields[0])
	if err != nil {
		return e, err
	}
	e.Time, e.Type, e.F = at, history.Type(fields[2]), fields[3]
	switch who := fields[1]; who {
	case "server":
		e.Process = history.ProcessServer
	case "fault":
		e.Process = history.ProcessFault
	default:
		node, process, split := strings.Cut(who, "/")
		if !split {
			process = strings.TrimLeft(node, "abcdefghijklmnopqrstuvwxyz")
		}
		e.Node = node
		if e.Process, err = strconv.Atoi(process); err != nil {
			return e, err
		}
	}
	for _, field := range fields[4:] {
		name, value, named := strings.Cut(field, "=")
		if !named {
			e.Key = field
			continue
		}
		if err := setField(&e, name, value); err != nil {
			return e, err
		}
	}
	return e, nil
}

func setField(e *history.Event, name, value string) (err error) {
	switch name {
	case "node":
		e.Node = value
	case "owner":
		e.Owner = value
	case "command":
		e.Command = value
	case "value":
		e.Value = value
	case "error":
		e.Error = value
	case "accepted":
		e.Accepted = value == "yes"
	case "assumed":
		e.Assumed = value == "yes"
	case "aside":
		e.Aside = value == "yes"
	case "contended":
		e.Contended = value == "yes"
	case "notifies":
		e.Notifies = value == "yes"
	case "read":
		e.Read = value == "yes"
	case "answer":
		e.Answer = value == "yes" || value == "true"
	case "hold":
		e.Hold, err = strconv.Atoi(value)
	case "permits":
		e.Permits, err = strconv.Atoi(value)
	case "lease":
		e.Lease, err = time.ParseDuration(value)
	case "keys":
		e.Keys = strings.ReplaceAll(value, ",", " ")
	case "kind":
		e.Fault = &history.Fault{Kind: history.FaultKind(strings.ReplaceAll(value, "_", " "))}
	case "from":
		e.Fault.From = value
	case "for":
		e.Fault.For, err = time.ParseDuration(value)
	case "creates", "renews", "removes": // KEY, or KEY@EXPIRY
		key, expiry, leased := strings.Cut(value, "@")
		k := history.KeyState{Key: key, Aside: key != e.Key, Created: name == "creates", Gone: name == "removes"}
		if k.Leased = leased; leased {
			k.Expires, err = time.ParseDuration(expiry)
		}
		e.Effect, e.Aside = &history.Effect{Keys: []history.KeyState{k}}, k.Aside
	case "unanswered":
		e.Traffic = &history.Traffic{Disturbed: true, Unanswered: value == "yes"}
	case "attempts": // SENT-ENDED for each, with "!" after one that failed
		e.Traffic = &history.Traffic{}
		for text := range strings.SplitSeq(value, ",") {
			sent, ended, _ := strings.Cut(strings.TrimSuffix(text, "!"), "-")
			a := history.Attempt{Failed: strings.HasSuffix(text, "!")}
			if a.Sent, err = time.ParseDuration(sent); err == nil {
				a.Ended, err = time.ParseDuration(ended)
			}
			e.Traffic.Attempts = append(e.Traffic.Attempts, a)
		}
	case "token":
		e.Token, err = strconv.ParseInt(value, 10, 64)
	case "call":
		e.Call, err = strconv.ParseInt(value, 10, 64)
	case "count":
		e.Count, err = strconv.ParseInt(value, 10, 64)
	case "deadline":
		e.Deadline, err = time.ParseDuration(value)
	case "wait":
		e.Wait, err = time.ParseDuration(value)
	case "previous":
		e.Previous, err = parseRecord(value)
	case "record":
		e.Record, err = parseRecord(value)
	default:
		err = fmt.Errorf("unknown field %q", name)
	}
	return err
}

func parseRecord(text string) (*history.Record, error) {
	parts := strings.Split(text, ":")
	if len(parts) != 4 {
		return nil, fmt.Errorf("record %q: want OWNER:COUNT:EXPIRES:NOW", text)
	}
	r := &history.Record{Owner: parts[0]}
	for i, field := range []*int64{&r.Count, &r.Expires, &r.Now} {
		n, err := strconv.ParseInt(parts[i+1], 10, 64)
		if err != nil {
			return nil, err
		}
		*field = n
	}
	return r, nil
}
