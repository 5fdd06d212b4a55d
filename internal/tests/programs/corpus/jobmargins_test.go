package corpus

var lateReleaseJob = jobDesign("job-late-release", (*billing).releaseLater, nil)

// jobMarginRows fail if a threshold of the rules for jobs is halved or doubled.
var jobMarginRows = []row{
	{design: lateReleaseJob, scenario: clients("run 50ms", "wait 400ms, run 50ms")},
	{
		design: lateReleaseJob, bug: "releases late",
		scenario: clients("run 50ms", "wait 700ms, run 50ms, wait 180ms, run 50ms"),
		defect:   "stuck/left/returned", blames: "billing.take",
	},
	{
		design: lateReleaseJob, bug: "releases late", label: "handover", missed: "the next work begins too soon in this case",
		scenario: clients("run 50ms", "wait 780ms, run 50ms, wait 90ms, run 50ms"),
	},
}
