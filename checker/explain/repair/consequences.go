package repair

import (
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/severity"
)

// consequence says that one bug also shows under other names, which its repair then removes.
type consequence struct {
	from, names string
	// when compares a run of the first defect with one of such a name; nil = nothing more is asked.
	when func(origin, run Run) bool
}

var consequences = []consequence{
	// A name without a cause has no repair of its own.
	{from: "overlap/*/* lease/*/* leader/two/* leader/changed/* leader/stopped/*", names: unnamedBreaches},
	{from: "stuck/*/* leader/none/* errors/handle/*", names: "stuck/unknown/* leader/unknown/no-duty"},
	{from: "stuck/*/* errors/*/*", names: "errors/unknown/*"},
	{from: "leader/unknown/turns", names: "leader/unknown/leader-changed"},
	{from: "data/stale/*", names: "data/unknown/* data/stale/read"},
	{from: "token/counted/*", names: "token/unknown/*"},

	// What a lock was to protect goes wrong once it lets two in.
	{from: "overlap/*/*", names: "errors/needless/release errors/needless/extend"},
	{from: "overlap/unlocked/* overlap/unchecked/* overlap/outlived/* overlap/identity/*", names: "data/stale/read"},
	{from: "overlap/deleted/* overlap/overwritten/*", names: "data/stale/* period/repeated/*", when: afterTakeover},
	{from: "overlap/unlocked/* overlap/unchecked/* overlap/identity/*", names: "leader/two/not-owner", when: whileLeading},
	{from: "overlap/*/* leader/changed/taken", names: "leader/two/not-owner", when: afterTakeover},
	{from: "leader/stopped/duty", names: "leader/two/not-owner", when: afterStop},
	{from: "overlap/outlived/*", names: "data/stale/lost-lock", when: notFenced},
	{from: "overlap/unlocked/released", names: "data/stale/unlocked-write period/repeated/*"},
	{from: "overlap/unlocked/other-key", names: "period/repeated/not-marked"},
	{from: "overlap/unlocked/other-key", names: "overlap/unchecked/order", when: inSeparateQueues},

	// One request gets its name from the kind of call that happened to send it.
	{from: "overlap/deleted/*", names: "overlap/deleted/* leader/changed/taken", when: sameRequest},
	{from: "overlap/overwritten/*", names: "overlap/overwritten/* overlap/expired/shortened", when: sameRequest},
	{from: "code/panic/*", names: "code/panic/*", when: sameRequest},
	{from: "overlap/deleted/release", names: "overlap/deleted/skip overlap/deleted/clean-up"},
	{from: "overlap/identity/*", names: "overlap/deleted/* overlap/overwritten/re* " +
		"overlap/overwritten/background overlap/unlocked/same-process */unchecked/extend lease/unchecked/*"},

	// An EXPIRE that is sent apart from its SET can be lost, or reach the next holder's key.
	{from: "stuck/leaked/no-ttl", names: "overlap/overwritten/acquire overlap/expired/shortened", when: onlyTTL},
	{from: "stuck/leaked/no-ttl", names: "stuck/leaked/refreshed"},

	// A caller that goes on without a grant finds the server in any state.
	{from: "overlap/unlocked/refused overlap/unlocked/error overlap/unchecked/no-write", names: "overlap/unchecked/*"},
	{from: "overlap/unchecked/order overlap/unchecked/wake-up", names: "overlap/unchecked/limit"},
	{from: "overlap/unchecked/own-node", names: "overlap/unlocked/lost"},

	// A lease that runs out is noticed in several ways.
	{from: "overlap/outlived/not-renewed overlap/outlived/renewal-ended", names: "overlap/unlocked/lost"},
	{from: "*/unrenewed/gave-up */unrenewed/stopped */unrenewed/never-started", names: "*/unrenewed/too-late"},
	{from: "overlap/expired/short-ttl", names: "*/unrenewed/too-late overlap/expired/deadline"},
	{from: "overlap/expired/clock", names: "overlap/deleted/acquire overlap/overwritten/acquire"},
	{from: "overlap/outlived/renewal-ended", names: "overlap/outlived/not-renewed"},

	// A client that cannot send fails in whichever call comes next.
	{from: "errors/needless/acquire", names: "errors/handle/*", when: sameLocalError},
	{from: "stuck/asleep/no-connection", names: "stuck/asleep/no-re* errors/handle/*", when: withoutConnection},
	{from: "stuck/asleep/no-retry", names: "stuck/asleep/no-connection"},

	// A lock that stays blocks whoever comes next.
	{from: "stuck/left/* stuck/idle/marker", names: "period/skipped/*"},
	{from: "stuck/leaked/no-ttl", names: blockedByKey, when: withoutTTL},
	{from: "stuck/leaked/*", names: "errors/needless/acquire leader/none/late"},
	{from: "stuck/leaked/abandoned stuck/leaked/lost-reply stuck/leaked/renewed", names: "leader/none/kept"},
	{from: "stuck/leaked/renewed", names: "stuck/left/* stuck/leaked/release stuck/leaked/failed-release"},
	{from: "stuck/leaked/refreshed", names: "stuck/left/returned stuck/left/skipped", when: withOwnToken},
	{from: "stuck/leaked/late-retry", names: "stuck/leaked/abandoned"},
	{from: "stuck/leaked/release", names: "stuck/leaked/failed-release"},
	{from: "stuck/left/returned", names: "stuck/left/*", when: sameRelease},
	{from: "stuck/left/failed-work", names: "stuck/left/cancelled", when: sameRelease},
	{from: "stuck/left/cancelled", names: "stuck/left/skipped", when: afterFailedCall},
}

const (
	unnamedBreaches = "overlap/unknown/* lease/unknown/* data/unknown/* period/unknown/* token/unknown/* " +
		"errors/unknown/* stuck/unknown/unrecovered leader/unknown/turns leader/unknown/leader-changed"
	blockedByKey = "stuck/idle/no-request stuck/left/skipped stuck/leaked/* leader/none/kept"
)

func sameRequest(origin, run Run) bool { return run.Source != "" && run.Source == origin.Source }
func afterTakeover(_, run Run) bool    { return run.Clues.Taken && !run.Clues.Fenced }
func onlyTTL(_, run Run) bool          { return run.Clues.OnlyTTL }
func afterStop(_, run Run) bool        { return run.Clues.Stopped || run.mistake() == cause.AfterRelease }
func whileLeading(_, run Run) bool     { return run.mistake() != cause.AfterRelease }
func withOwnToken(_, run Run) bool     { return run.mistake() != cause.WrongToken }
func inSeparateQueues(_, run Run) bool { return !run.Clues.OneQueue }
func afterFailedCall(_, run Run) bool  { return run.Needs == severity.FailedCall }
func withoutTTL(_, run Run) bool       { return run.Clues.NoTTL }

func withoutConnection(_, run Run) bool { return run.Clues.Disconnected }

func sameLocalError(origin, run Run) bool {
	return run.Clues.LocalError != "" && run.Clues.LocalError == origin.Clues.LocalError
}

// sameRelease is false if the facts show another mistake, as when one path sends the wrong token and another none.
func sameRelease(origin, run Run) bool {
	return run.mistake() == "" || run.mistake() == origin.mistake() || run.isInconclusive(origin)
}

// notFenced is false if the data is promised to survive any loss of the lock, which no repair of the lock achieves.
func notFenced(_, run Run) bool { return !run.Clues.Fenced }
