package declared

// The environment variables by which another process starts a test binary for the locks that its tests describe.
const (
	// ServeVariable, if set, makes it a worker.
	ServeVariable = "PICKLOCK_WORKER"
	// DescribeVariable names the file to which each lock is described.
	DescribeVariable = "PICKLOCK_DESCRIBE"
)

// Simulator is runner.Simulator in a program that has that package, and otherwise nil. The root package calls it
// without importing it, so that the plain build of a user's test does not compile the engine.
var Simulator any

// RedisClients is redisclient.Linked, in the same way. The runner imports that package.
var RedisClients any

// A sweep varies these by itself, unless the lock reads a parameter of that name.
const (
	ServersParameter = "servers"
	LossParameter    = "loss"
)
