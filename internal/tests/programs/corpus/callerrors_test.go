package corpus

import "github.com/picklock-dev/picklock/scenarios"

var (
	fillJob   = jobDesign("job-await-value", (*billing).fill, nil)
	refuseJob = jobDesign("job-refuse", (*billing).refuse, nil)
)

var callErrorRows = []row{
	{
		design: fillJob, bug: "does not look again", step: "refused/EXISTS/holder-releases",
		warning: scenarios.InterleavingError,
	},
	{design: refuseJob, bug: "fails after its work", scenario: duringWork, warning: scenarios.ErrorAfterWork},
	{design: refuseJob, label: "a refusal after the holder has returned", step: "refused/INCR/holder-releases"},
}
