// Package realserver starts Debian's Redis and ZooKeeper for the project's tests, and can partition, kill, restart and
// pause them. The servers listen on loopback only, and die with the test. It needs Linux, but no privileges.
//
//	network := realserver.NewNetwork(t)
//	server, machine := network.Redis("appendonly yes"), network.Node()
//	client := redis.NewClient(&redis.Options{Addr: server.Addr, Dialer: machine.Dial})
//	network.Partition(machine)
//
// Each network has a block 127.X.Y.0/24 of its own, and each node an address in it, so tests never compete for a port.
// Connections pass through relays, which tell the nodes apart by those addresses.
package realserver
