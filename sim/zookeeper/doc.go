// Package zookeeper is a ZooKeeper machine of the simulated world, or an ensemble of them: the tree, sessions, watches
// and wire protocol of ZooKeeper 3.8 without sockets, goroutines or timers of its own.
//
// # Types
//
// What the server knows is a pure state machine: connections, requests and the time go in; replies, events and
// connections to be closed come out. A [Server] puts the wire protocol in front of it, one frame at a time. All of it
// runs on the caller's goroutine and is done when the call returns, so that the order of calls decides everything.
// [Machine] makes a Server a machine of a sim.World, for unmodified clients over the wire transport:
//
//	sim.Run(t, sim.Config{Seed: 1, RuntimeTimers: true}, func(w *sim.World) {
//		m := zookeeper.NewMachine(w, zookeeper.Options{Name: "zookeeper"})
//		p := w.NewNode(sim.NodeConfig{Name: "c1"}).Process()
//		p.Go("main", func() {
//			c, _, _ := zk.Connect([]string{"zookeeper:2181"}, 10*time.Second, zk.WithHostProvider(...),
//				zk.WithDialer(func(network, address string, _ time.Duration) (net.Conn, error) {
//					return p.Dial(p.Context(), network, address)
//				}))
//			c.Create("/node", nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
//		})
//		w.At(20*time.Second, func() { m.ExpireSession(m.SessionsOf(p.Node())[0].ID) })
//		w.RunUntil(time.Minute, nil)
//	})
//
// zk.Conn is deterministic there when its HostProvider keeps one order and reports retryStart, and when crypto/rand is
// seeded (testing/cryptotest) wherever it names a node by a random number.
//
// # How it is built
//
// A request that changes something is first checked against the tree (write.go: prepare) and then applied; the
// requests of a multi are checked against what those before them would leave. A transaction is counted also when the
// check fails, as in ZooKeeper, so that zxids are the same. An event is written before the reply to its own cause and
// before the reply to any later read.
//
// Sessions end by the machine's monotonic clock, in ticks: after the time-out since the last sign of life is over,
// and not more than a tick later. Nodes are stamped by its wall clock. A restarted server that kept its data lets its
// sessions begin their time anew. One that lost it refuses clients that have seen more transactions than it knows, as
// ZooKeeper does.
//
// The number behind sequential names counts the children ever created, in a signed 32-bit integer. After 2147483647
// follows -2147483648, as documented and as in ZooKeeper up to 3.5. Later versions do not: see
// [Settings.CounterSticks].
//
// Children are listed in the order of a Java hash set, which is the order in which ZooKeeper lists them: not sorted.
//
// # Ensembles
//
// [NewEnsemble] makes several machines one service. All have the same log of transactions, and each has carried it out
// as far as it has heard. The leader puts a change at the end of the log. It is committed once more than half of the
// servers have it on record; then each carries it out, and the one that the client is connected to answers. Reads are
// answered by that server alone, which may be behind, and watches fire when it carries out the change. What a session
// asks next waits for its own changes. A sync has the server catch up with what the leader has committed.
//
// What the servers tell each other travels over the links of the world, so that a follower lags whose link is slow, and
// whoever is paused, cut off or down is missed by the others after two ticks (syncLimit). A server without a majority
// behind it closes its connections and turns clients away until there is a leader again. That is the server with the
// longest log of those who find together, and the first of equals. The leader ends sessions. It hears of their clients
// twice in a tick, with the answers to its pings, and a new one lets the time of every session start anew.
//
// A client that goes on with another server brings its session and password. A server that has seen less than the
// client refuses it, and the leader refuses what still comes from the old server, unless a late handshake has
// taken the session back there.
//
// Requests that a server hands to its leader have the command FORWARD, all else between servers has QUORUM.
//
// Not modelled are observers, local sessions, read-only mode, changes of the members, and the cost of a snapshot: who
// comes back takes over the log at once. Servers that look for a leader ask each other in turn in place of ZooKeeper's
// rounds of votes, which comes to the same leaders in a similar time: half a tick, or a few.
//
// # Differences from ZooKeeper
//
// docs/reference/simulated-servers.md lists the supported operations and the known differences. testdata holds
// replies recorded from ZooKeeper 3.8.0, which the tests compare with this server and with an installed one.
package zookeeper
