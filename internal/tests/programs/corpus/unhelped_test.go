package corpus

const endedContext = "overlap/ended/context"

// endsContext has c1 end its context in some way, and work past its lease while c2 waits.
func endsContext(how string) string {
	return clients("lock "+how+", work 1800ms, unlock", holds("10ms", "100ms"), holds("2500ms", "10ms"))
}

// unhelpedRows are about code that passes only if the harness is kinder than a real caller or network.
var unhelpedRows = []row{
	{
		design: contextRenewal, bug: "inherits", scenario: endsContext("and cancel"), suite: "ended-context",
		defect: endedContext, blames: "stringLock.write", says: "Renew on context.WithoutCancel(ctx)",
	},
	{
		design: contextRenewal, bug: "inherits", label: "deadline", scenario: endsContext("for 1s and time out"),
		defect: endedContext, blames: "stringLock.write", says: "reached its deadline",
	},
	{design: contextRenewal, bug: "tells", scenario: endsContext("and cancel"), missed: notSought},
	{
		design: contextRenewal, bug: "renews-once", scenario: endsContext("and cancel"),
		defect: "overlap/unrenewed/stopped", blames: "renewer.renew",
	},
	{
		design: readingJob, bug: "starts late", step: "winner/EXISTS/held-up", suite: "job-steps",
		defect: noDeadline, blames: "billing.readFirst", says: "held up the work until",
	},
	{
		design: votingJob, bug: "keeps its votes", step: "winner/SET/split", suite: "job-steps",
		defect: "overlap/outlived/not-renewed", blames: "billing.take", says: "from the oldest vote",
	},
}
