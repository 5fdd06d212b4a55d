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
	{design: subject("plain"), bug: "split", defect: "stuck/leaked/no-ttl", blames: "plain.take"},
	{design: subject("plain"), bug: "clock", defect: "overlap/expired/clock", blames: "plain.take"},
	{design: subject("reentrant"), bug: "subscribe", defect: "stuck/asleep/missed-release", blames: "reentrant.lock"},
	{design: subject("reentrant"), bug: "forever", defect: "stuck/asleep/no-retry", blames: "reentrant.try"},
	{design: subject("reentrant"), bug: "refresh", defect: "overlap/expired/not-refreshed", blames: "reentrant.enter"},
	{design: subject("reentrant"), bug: "count", defect: "overlap/deleted/inner-release", blames: "reentrant.unlock"},
	{design: subject("renewing"), bug: "giveup", defect: "overlap/unrenewed/gave-up", blames: "renewing.extend"},
	{design: subject("renewing"), bug: "noalarm", defect: "overlap/unrenewed/unanswered", blames: "renewing.extend"},
	{design: subject("renewing"), bug: "blind", defect: "overlap/overwritten/renewal", blames: "renewing.extend"},
	{design: subject("renewing"), bug: "nostop", defect: "stuck/leaked/renewed", blames: "renewing.extend"},
	{design: subject("queue"), bug: "unlock", defect: "stuck/leaked/failed-release", blames: "queue.unlock"},
	{design: subject("queue"), bug: "abandon", defect: "stuck/leaked/abandoned", blames: "queue.lock"},
	{design: subject("queue"), bug: "create", defect: "stuck/leaked/lost-reply", blames: "queue.lock"},
	{design: subject("queue"), bug: "recheck", defect: "overlap/unchecked/wake-up", blames: "queue.wait"},
}
