package corpus

// deadlineRows are about deadlines that are wrong only after a disturbance, and do harm only in a partition.
var deadlineRows = []row{
	{
		design: heartbeats, bug: "from reply", step: "renewer/SETDATA/late-reply+partition",
		defect: "overlap/expired/session", blames: "heartbeatLock.confirm", says: "and not from its reply",
	},
	{
		design: heartbeats, bug: "wall clock", step: "renewer/SETDATA/clock-back+partition",
		defect: "overlap/expired/session", blames: "heartbeatLock.confirm", says: "use the monotonic clock",
	},
	{
		design: heartbeats, bug: "never moves", step: "renewer/undisturbed",
		defect: "errors/needless/loss-signal", blames: "heartbeatLock.confirm", says: "Move the deadline with each",
	},
	{
		design: readingJob, bug: "waits too long", step: "winner/EXISTS/held-up-briefly", suite: "job-steps",
		defect: noDeadline, blames: "billing.readFirst", says: "held up the work until",
	},
}
