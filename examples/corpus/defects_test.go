package corpus

// defectsRows are the bugs of package defects.
var defectsRows = []row{
	{
		design: subject("plain"), bug: "owner", defect: "overlap/deleted/release", blames: "plain.unlock",
		scenario: clients(holds("0s", "5ms"), holds("20ms", "900ms"), holds("1500ms", "5ms")) +
			faults("cut holder-redis for 1400ms silent at 8ms"),
	},
	{
		design: subject("plain"), bug: "cleanup", defect: "overlap/deleted/clean-up", blames: "plain.undo",
		scenario: clients(holds("0s", "900ms"), holds("100ms", "5ms"), holds("300ms", "5ms")) +
			faults("lose request of c2>redis on c2 before SET"),
	},
	{
		design: subject("plain"), bug: "late", defect: "overlap/expired/late-start", blames: "plain.take",
		scenario: clients(holds("0s", "900ms"), holds("20ms", "50ms")) +
			faults("delay reply of c1>redis by 500ms on c1 before SET"),
	},
}
