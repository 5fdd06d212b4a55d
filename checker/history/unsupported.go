package history

// Unsupported is the F of the last event of a run in which the lock used a feature that the real server has and the
// simulated one lacks (ProcessFault). Error names the feature. Such a history is not checked: its result is unknown.
const Unsupported = "unsupported"
