package realserver

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// zooKeeperJar is where Debian puts ZooKeeper. Its manifest names the other jars.
const zooKeeperJar = "/usr/share/java/zookeeper.jar"

// ZooKeeper is a standalone server or a member of an ensemble. It does not flush its log, and looks for empty
// container nodes at every tick.
type ZooKeeper struct{ *Server }

// ZooKeeper starts a standalone server, which grants sessions of 2 to 20 ticks. The further arguments are lines of its
// configuration, or options of the JVM if they begin with a hyphen.
func (n *Network) ZooKeeper(tick time.Duration, config ...string) *ZooKeeper {
	z := &ZooKeeper{n.newServer()}
	z.launch(tick, config)
	z.AwaitServing()
	return z
}

// Ensemble starts three servers with Debian's syncLimit of 5 ticks. The leader comes first.
func (n *Network) Ensemble(tick time.Duration, config ...string) []*ZooKeeper {
	members := []*ZooKeeper{{n.newServer()}, {n.newServer()}, {n.newServer()}}
	config = slices.Clone(config)
	for i, z := range members {
		config = append(config, fmt.Sprintf("server.%d=%s:%d", i+1, z.address(quorumPort), electionPort))
		z.writeFile("myid", fmt.Sprint(i+1))
		z.relays = append(z.relays, z.outbound(proxyPort))
	}
	for _, z := range members {
		z.launch(tick, config)
	}
	for _, z := range members {
		z.AwaitServing()
	}
	Await(n.t, "a leader", func() bool {
		members = append(members[1:], members[0])
		return members[0].Leads()
	})
	return members
}

func (z *ZooKeeper) launch(tick time.Duration, config []string) {
	z.t.Helper()
	if _, err := os.Stat(zooKeeperJar); err != nil {
		long.Missing(z.t, "ZooKeeper is not installed: %v", err)
	}
	var lines, options []string
	for _, setting := range config {
		if strings.HasPrefix(setting, "-") {
			options = append(options, setting)
		} else {
			lines = append(lines, setting)
		}
	}
	file := z.writeFile("zoo.cfg", append([]string{
		fmt.Sprint("tickTime=", tick.Milliseconds()), "initLimit=20", "syncLimit=5", "dataDir=" + z.Dir,
		"clientPortAddress=" + z.ip, fmt.Sprint("clientPort=", directPort), "maxClientCnxns=0", "clientPortListenBacklog=512",
		"admin.enableServer=false", "forceSync=no", "preAllocSize=1024", "connectToLearnerMasterLimit=5",
	}, lines...)...)
	z.command = slices.Concat([]string{
		long.Program(z.t, "java"), "-Xmx200m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
		"-Djdk.net.hosts.file=" + z.writeFile("hosts"), // no DNS queries
		"-DsocksProxyHost=" + z.ip, fmt.Sprint("-DsocksProxyPort=", proxyPort), "-DsocksProxyVersion=4",
		"-DsocksNonProxyHosts=", "-Dzookeeper.jmx.log4j.disable=true",
		fmt.Sprint("-Dznode.container.checkIntervalMs=", tick.Milliseconds()), "-Dznode.container.maxPerMinute=1000000",
	}, options, []string{"-cp", zooKeeperJar, "org.apache.zookeeper.server.quorum.QuorumPeerMain", file})
	z.serving = func() bool { return z.Stat("Mode") != "" }
	z.Start()
}

// Stat returns a field of the command srvr, such as "Node count", or "" if the server does not serve.
func (z *ZooKeeper) Stat(field string) string { return valueOf(z.ask("srvr"), field) }

// Leads reports whether the server regards itself as the leader.
func (z *ZooKeeper) Leads() bool { return z.Stat("Mode") == "leader" }
