package repair

import (
	_ "embed" // for excerpts.txt
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/cause"
)

// excerptCode has the code of each excerpt after a line "-- ID --". The tests of internal/tests/programs/repairs write
// it from the locks in examples/textbook, and check that the suite fails a broken variant of each.
//
//go:embed excerpts.txt
var excerptCode string

// Excerpt is the part of a tested lock that avoids some defects.
type Excerpt struct {
	ID string
	// ZooKeeper says that it is from the queue lock, and not from the renewed lock on Redis.
	ZooKeeper bool
	names     string
}

// The renewal uses the deadline, so its names show both.
const ofRenewal = "overlap/expired/late-start overlap/expired/deadline overlap/overwritten/renewal " +
	"*/unrenewed/refused overlap/unlocked/lost overlap/outlived/no-deadline ignored-loss"

var excerpts = []Excerpt{
	{ID: "acquire", names: "stuck/leaked/no-ttl overlap/overwritten/acquire overlap/overwritten/getset"},
	{ID: "token", names: "overlap/identity/shared overlap/identity/reused repeated-token overlap/deleted/release"},
	{ID: "fence", names: "token/counted/reset token/counted/separately token/counted/on-client"},
	{ID: "deadline", names: ofRenewal + " overlap/expired/clock */unrenewed/unanswered overlap/outlived/not-stopped"},
	{ID: "renewal", names: ofRenewal},
	{ID: "renewal-loop", names: "*/unrenewed/gave-up */unrenewed/stopped overlap/outlived/renewal-ended fragile-renewal"},
	{ID: "release", names: "overlap/deleted/release stuck/left/cancelled cancelled-release"},
	{ID: "stop-renewal", names: "stuck/leaked/renewed late-loss-signal"},

	{ID: "ephemeral-node", ZooKeeper: true, names: "stuck/leaked/no-ttl stuck/leaked/crash"},
	{ID: "failed-create", ZooKeeper: true, names: "stuck/leaked/abandoned stuck/leaked/lost-reply"},
	{ID: "wait", ZooKeeper: true, names: "overlap/unchecked/wake-up overlap/unchecked/order overlap/unchecked/own-node " +
		"stuck/asleep/missed-release stuck/asleep/notified stuck/asleep/wrong-node"},
	{ID: "session-deadline", ZooKeeper: true, names: "overlap/expired/session */unrenewed/unanswered " +
		"overlap/outlived/no-deadline"},
	{ID: "repeated-release", ZooKeeper: true, names: "stuck/leaked/failed-release unretryable-release"},
}

// Excerpts lists those for a defect or a warning, on both kinds of server.
func Excerpts(name string) (all []Excerpt) {
	for _, e := range excerpts {
		if cause.Matches(e.names, name) {
			all = append(all, e)
		}
	}
	return all
}

// CodeFor joins the excerpts for a name on one kind of server. Both results are "" if there are none.
func CodeFor(name string, zooKeeper bool) (file, code string) {
	var parts []string
	for _, e := range Excerpts(name) {
		if e.ZooKeeper == zooKeeper {
			parts = append(parts, e.Code())
		}
	}
	switch {
	case parts == nil:
		return "", ""
	case zooKeeper:
		file = "examples/textbook/queue/lock.go"
	default:
		file = "examples/textbook/renewed/lock.go"
	}
	return file, strings.Join(parts, "\n\n")
}

// Code is the source in Go, without a final newline.
func (e Excerpt) Code() string {
	_, rest, _ := strings.Cut(excerptCode, "-- "+e.ID+" --\n")
	code, _, _ := strings.Cut(rest, "\n-- ")
	return strings.TrimSpace(code)
}
