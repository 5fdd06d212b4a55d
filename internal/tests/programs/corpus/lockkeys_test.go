package corpus

import "github.com/picklock-dev/picklock/scenarios"

var countedJob = jobDesign("job-counted", (*billing).counted, nil)

// lockKeyRows pin that a cause names a key only if that is declared or proved.
var lockKeyRows = []row{
	{
		design: countedJob, bug: "overwrites", scenario: clients("run 500ms", "wait 100ms, run 100ms"),
		defect: "overlap/unknown/overlap", warning: scenarios.UnknownLockKeys,
	},
	{
		design: declaredJob, bug: "overwrites", scenario: clients("run 500ms", "wait 100ms, run 100ms"),
		defect: "overlap/overwritten/acquire", blames: "billing.counted", lockKeys: []string{jobKey},
	},
}
