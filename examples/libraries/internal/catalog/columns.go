package catalog

// Column is a built-in column of "picklock compare".
type Column struct {
	Name, Includes string
	ZooKeeperOnly  bool
}

// Columns are in the order of the table.
var Columns = []Column{
	{Name: "none", Includes: "no fault"},
	{Name: "long-work", Includes: "work beyond the lease"},
	{Name: "timeout", Includes: "a caller times out or is interrupted"},
	{Name: "crash", Includes: "a client dies or restarts"},
	{Name: "pause", Includes: "a client freezes"},
	{Name: "slow-request", Includes: "a late request or reply"},
	{Name: "lost-request", Includes: "a reset or silent connection"},
	{Name: "lost-reply", Includes: "a reset or silent connection"},
	{Name: "partition", Includes: "a client is cut off, also one way"},
	{Name: "client-skew", Includes: "a clock steps or drifts"},
	{Name: "server-clock", Includes: "a clock steps or drifts"},
	{Name: "expiry-race", Includes: "a rush for an expired lock"},
	{Name: "server-outage", Includes: "a frozen process or host, a restart, a dead minority"},
	{Name: "failover", Includes: "on Redis also with lag or two primaries"},
	{Name: "data-loss", Includes: "an empty restart, also after a loss of power"},
	{Name: "session-expiry", Includes: "the server ends a session early", ZooKeeperOnly: true},
	{Name: "isolated-server", Includes: "the client's server has no quorum", ZooKeeperOnly: true},
}
