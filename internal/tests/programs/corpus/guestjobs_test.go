package corpus

// guestJob is a design in examples/guests.
func guestJob(name, path, twin string) *design {
	return &design{name: name, guest: &guestFile{path: "../../../../examples/guests/" + path, twin: twin, libraries: true}}
}

var (
	pythonWaiting    = guestJob("python-waiting-job", "python/jobs/gives_up_waiting.py", "Repaired")
	pythonExport     = guestJob("python-asyncio-job", "python/jobs/outlives_lease.py", "Repaired")
	pythonReaper     = guestJob("python-loop", "python/jobs/leader_dies.py", "Repaired")
	pythonSupervised = guestJob("python-supervised-loop", "python/jobs/leader_dies.py", "Supervised")
	nodeRates        = guestJob("node-job", "node/jobs/error_means_go.cjs", "jobRepaired")
	nodeFailsOpen    = guestJob("node-fail-open-job", "node/jobs/error_means_go.cjs", "jobOnPurpose")
	nodeElection     = guestJob("node-election", "node/jobs/two_step_election.cjs", "leaderRepaired")
	pythonHandler    = guestJob("python-handler", "python/jobs/handler.py", "Repaired")
	nodeHandler      = guestJob("node-handler", "node/jobs/handler.cjs", "jobRepaired")
	javaHandler      = guestJob("java-handler", "java/Withdrawals.java", "Repaired")
)

var (
	reaperOutage = clients("loop", "wait 100ms, loop") + faults("down server for 2s at 1500ms") + "heal: 4s\nuntil: 25s"
	ratesError   = clients("run 1s", "wait 200ms, run 300ms") + faults("oom server for 500ms at 100ms")
)

// guestJobRows are jobs, handlers and leader loops in Python, Node and Java.
var guestJobRows = []row{
	{
		design: pythonWaiting, bug: "Job", defect: "overlap/unlocked/refused", blames: "close_books",
		scenario: clients("run 1300ms", "wait 100ms, run 1s"),
	},
	{
		design: pythonExport, bug: "Job", defect: "overlap/outlived/not-renewed", blames: "export",
		scenario: clients("run 4s", "wait 2500ms, run 500ms") + "until: 6s",
	},
	{design: pythonReaper, bug: "Leader", defect: "leader/none/ended", blames: "reap_forever", scenario: reaperOutage},
	{design: pythonSupervised, scenario: reaperOutage},
	{design: nodeRates, bug: "job", defect: "overlap/unlocked/error", blames: "refreshRates", scenario: ratesError},
	{design: nodeFailsOpen, limitation: "fails-open", scenario: ratesError},
	getThenSet("Job"), getThenSet("Hourly"), getThenSet("Quick"),
	{design: nodeElection, bug: "leader", step: "leader/SETNX/crash", defect: "stuck/leaked/no-ttl", blames: "campaign"},
	{
		design: &design{name: "node-queued", guest: &guestFile{path: "node/queued.js", twin: "jobRepaired", libraries: true}},
		bug:    "job", step: "winner/LLEN/partition", defect: "stuck/leaked/no-ttl", blames: "takeInSteps",
	},
	{
		design: pythonHandler, bug: "Job", step: "pay/winner/SET/thread-call",
		defect: "data/stale/unlocked-read", blames: "pay",
	},
	{
		design: nodeHandler, bug: "job", step: "book/winner/work/thread-works",
		defect: "overlap/unlocked/same-process", blames: "Object.book",
	},
	{
		design: javaHandler, bug: "Withdrawals", step: "withdraw/winner/store-swap/thread-call",
		defect: "data/stale/unlocked-write", blames: "Withdrawals.book",
	},
}

func getThenSet(class string) row {
	return row{
		design: guestJob("python-get-then-set-"+slug(class), "python/jobs/get_then_set.py", "Repaired"+class),
		bug:    class, step: "winner/SET/rival-works",
		defect: "overlap/overwritten/acquire", blames: "run", lockKeys: []string{"digest"},
	}
}
