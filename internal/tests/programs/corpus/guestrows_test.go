package corpus

var pythonPairs = &design{
	name: "python-pairs", guest: &guestFile{path: "../../../../examples/guests/python/pairs.py", twin: "Lock", libraries: true},
}

// guestRows are locks in other languages.
var guestRows = []row{
	{
		design: pythonPairs, bug: "BrokenCheckThenDelete", defect: "overlap/deleted/release", blames: "unlock",
		scenario: clients(holds("0s", "5ms"), holds("1100ms", "900ms"), holds("1600ms", "5ms")) +
			faults("delay request of c1>redis by 1400ms on c1 before DEL"),
	},
}
