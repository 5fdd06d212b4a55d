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
	names     cause.Set
}

// The renewal uses the deadline, so its names show both.
var ofRenewal = cause.AnyOf(
	cause.OverlapExpiredLateStart, cause.OverlapExpiredDeadline, cause.OverlapOverwrittenRenewal,
	cause.OverlapUnrenewedRefused, cause.OverlapUnlockedLost, cause.OverlapOutlivedNoDeadline, cause.WarnIgnoredLoss,
)

var excerpts = []Excerpt{
	{ID: "acquire", names: cause.AnyOf(
		cause.StuckLeakedNoTTL, cause.OverlapOverwrittenAcquire, cause.OverlapOverwrittenGetSet,
	)},
	{ID: "token", names: cause.AnyOf(
		cause.OverlapIdentityShared, cause.OverlapIdentityReused, cause.WarnRepeatedToken, cause.OverlapDeletedRelease,
	)},
	{ID: "fence", names: cause.AnyOf(cause.TokenCountedReset, cause.TokenCountedSeparately, cause.TokenCountedOnClient)},
	{ID: "deadline", names: cause.AnyOf(
		ofRenewal, cause.OverlapExpiredClock, cause.OverlapUnrenewedUnanswered, cause.OverlapOutlivedNotStopped,
	)},
	{ID: "renewal", names: ofRenewal},
	{ID: "renewal-loop", names: cause.AnyOf(
		cause.OverlapUnrenewedGaveUp, cause.OverlapUnrenewedStopped, cause.OverlapOutlivedRenewalEnded,
		cause.WarnFragileRenewal,
	)},
	{ID: "release", names: cause.AnyOf(cause.OverlapDeletedRelease, cause.StuckLeftCancelled, cause.WarnCancelledRelease)},
	{ID: "stop-renewal", names: cause.AnyOf(cause.StuckLeakedRenewed, cause.WarnLateLossSignal)},

	{ID: "ephemeral-node", ZooKeeper: true, names: cause.AnyOf(cause.StuckLeakedNoTTL, cause.StuckLeakedCrash)},
	{ID: "failed-create", ZooKeeper: true, names: cause.AnyOf(cause.StuckLeakedAbandoned, cause.StuckLeakedLostReply)},
	{ID: "wait", ZooKeeper: true, names: cause.AnyOf(
		cause.OverlapUncheckedWakeUp, cause.OverlapUncheckedOrder, cause.OverlapUncheckedOwnNode,
		cause.StuckAsleepMissedRelease, cause.StuckAsleepNotified, cause.StuckAsleepWrongNode,
	)},
	{ID: "session-deadline", ZooKeeper: true, names: cause.AnyOf(
		cause.OverlapExpiredSession, cause.OverlapUnrenewedUnanswered, cause.OverlapOutlivedNoDeadline,
	)},
	{ID: "repeated-release", ZooKeeper: true, names: cause.AnyOf(
		cause.StuckLeakedFailedRelease, cause.WarnUnretryableRelease,
	)},
}

// Excerpts lists those for a defect or a warning, on both kinds of server.
func Excerpts(name string) (all []Excerpt) {
	for _, e := range excerpts {
		if e.names.Includes(name) {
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
