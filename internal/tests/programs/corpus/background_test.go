package corpus

import "github.com/picklock-dev/picklock/scenarios"

var (
	punctualGo     = loopDesign("loop-punctual", (*reaper).punctually, 0)
	punctualPython = localGuest("python-punctual", "python/early_wakeup.py", "Leader")
	punctualNode   = localGuest("node-punctual", "node/punctual.js", "leader")
	punctualJava   = localGuest("java-punctual", "java/Punctual.java", "Punctual")
	refreshBehind  = localGuest("node-refresh-behind", "node/refresh_behind.js", "job")
	twoExits       = localGuest("node-two-exits", "node/two_exits.js", "leaderRepaired")

	oneLoop = clients("loop") + "heal: 3s\nuntil: 40s\n"
)

// backgroundRows are programs that poll the clock, work in the background, block an event loop or go idle.
var backgroundRows = []row{
	// A loop that polls the clock lets time pass. Each twin does so for 5 ms.
	{
		design: punctualGo, bug: "polls the clock for ever", scenario: twoLoops,
		defect: "code/spin-loop/no-wait", blames: "reaper.punctually",
	},
	{design: punctualGo, scenario: twoLoops + faults("crash c1 at 1100ms")},
	{design: punctualPython, bug: "Endless", scenario: oneLoop, defect: "code/spin-loop/no-wait", blames: "is_early"},
	{
		design: punctualNode, bug: "leaderEndless", scenario: oneLoop,
		defect: "code/spin-loop/no-wait", blames: "comparesClocks",
	},
	{
		design: punctualJava, bug: "Endless", scenario: clients("run 100ms") + "until: 30s",
		defect: "code/spin-loop/no-wait", blames: "Punctual$Endless.isEarly",
	},

	// Work in the background has the inputs of its call, and is explained by that call's requests.
	{
		design: refreshBehind, label: "two pages",
		scenario: clients("run 100ms as view home, wait 1s, run 100ms as view home, wait 4s",
			"run 100ms as view shop, wait 1s, run 100ms as view shop, wait 4s"),
	},
	{
		design: refreshBehind, bug: "jobBroken", step: "view/winner/undisturbed",
		defect: "overlap/unlocked/refused", blames: "rebuild",
	},

	{
		design: localGuest("python-frozen-loop", "python/frozen_loop.py", "Repaired"), bug: "Lock",
		scenario: clients(holds("0s", "300ms"), holds("50ms", "5ms")), warning: scenarios.BlockedEventLoop,
	},

	// Loops that go idle after different last events need different fixes.
	{
		design: twoExits, bug: "leader", label: "error", step: "leader/SET/error-reply+left-alone",
		defect: "leader/none/silent", blames: "<anonymous>", says: "after a request has failed",
	},
	{
		design: twoExits, bug: "leader", label: "refusal", step: "leader/EVAL/lease-lost+left-alone",
		defect: "leader/none/silent", blames: "<anonymous>", says: "a renewal was refused",
	},
}
