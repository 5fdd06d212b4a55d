package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"
	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/confirm"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func newConfirm(in *source.LockSource) *cobra.Command {
	c := &confirmCommand{in: in}
	cmd := &cobra.Command{
		Use:   "confirm FILE|DIR",
		Short: "Compare a violation's replies with a real Redis or ZooKeeper",
		Long: `Confirm sends a violation's recorded requests to a real server, in the same
order and on the same number of connections, and compares the replies. If they
match, the violation does not rest on a wrong reply of the simulated server.

The lock and its client library do not run against the real server. So confirm
cannot tell whether real threads, timers and networks ever take this order.

On Redis, it does not compare messages of subscriptions, PUBLISH, or commands
about the connection, such as PING and INFO. Numbers of 50 or more may differ by
200, as a TTL does, and those of nine digits count as timestamps and may differ
freely. On ZooKeeper, it compares watch events too, but no times or zxids.

It starts one redis-server per simulated server, or Debian's ZooKeeper. Servers
given with --redis or --zookeeper must be empty, in every database, and are left
empty. Redis requests are sent in real time, so shrink the run first. An expired
ZooKeeper session is closed explicitly.

Exit codes:
  0   confirmed: the compared replies match
  1   a reply of the real server differs, and is printed
  2   the faults cannot be injected into a real server, the machine is too busy
      to keep the timing, or the command was interrupted`,
		Example: `  picklock confirm picklock-out/latest
  picklock confirm picklock-out/latest --redis 127.0.0.1:7777
  picklock confirm picklock-out/swarm/TestMyLock/seed-3 --in ./mylock`,
		Args: cli.OneArgument("one replay file, or a directory with one"),
	}
	cmd.Flags().StringSliceVar(&c.redis, "redis", nil,
		"`addresses` of empty Redis servers, with commas (default new ones)")
	cmd.Flags().StringVar(&c.zooKeeper, "zookeeper", "", "`address` of an empty ZooKeeper (default a new one)")
	cmd.RunE = func(cmd *cobra.Command, args []string) error { return c.run(cmd, args[0]) }
	return cmd
}

type confirmCommand struct {
	in        *source.LockSource
	redis     []string
	zooKeeper string
}

// run runs a replay file again, here and on a real server.
func (c *confirmCommand) run(cmd *cobra.Command, name string) error {
	for _, address := range append([]string{c.zooKeeper}, c.redis...) {
		if strings.Contains(address, "@") && !filepath.IsAbs(address) {
			return cli.Usage("confirm cannot log in: want the host:port of a server without a password")
		}
	}
	file, setup, err := c.in.Files().ReadReplay(name)
	if err != nil {
		return err
	}
	if err := confirmable(setup); err != nil {
		return err
	}
	setup.Exchanges = true
	played, err := play(cmd, name, file, setup)
	if err != nil {
		return err
	}
	if !played.Shows {
		return fmt.Errorf("%s: the violation no longer occurs: there is nothing to confirm", name)
	}
	cli.WriteLine(cmd.OutOrStdout(), "", artifact.Story(played.Outcome, played.Choice).Headline)
	ask := c.askRedis
	if setup.Scenario.Server == scenarios.ZooKeeperMachine {
		ask = c.askZooKeeper
	}
	result, err := ask(cmd.Context(), played.Outcome)
	if cmd.Context().Err() != nil {
		return cli.Fail(cli.ExitUnknown, "interrupted")
	} else if errors.Is(err, confirm.ErrBusy) {
		return cli.Fail(cli.ExitUnknown, err.Error())
	} else if err != nil {
		return fmt.Errorf("confirm: %w", err)
	}
	cli.WriteLine(cmd.OutOrStdout(), "", result.String())
	if !result.Confirmed() {
		return cli.Exit(cli.ExitViolation)
	}
	cli.WriteLine(cmd.OutOrStdout(), "", result.Limits())
	return nil
}

// confirmable says what keeps a run from being asked of a real server.
func confirmable(setup runner.Setup) error {
	for _, fault := range setup.Plan {
		empty := fault.Kind == faults.Restart && fault.Empty && fault.Node == scenarios.ZooKeeperMachine
		if empty || fault.Kind.Needs()&faults.WithSimulatedServer != 0 {
			return cli.Fail(cli.ExitUnknown, fmt.Sprintf("cannot inject into a real server: %q", fault))
		}
	}
	if setup.Scenario.Replicas > 0 {
		return cli.Fail(cli.ExitUnknown, "a run with replicas cannot be confirmed")
	}
	return nil
}

func (c *confirmCommand) askRedis(ctx context.Context, run *runner.Outcome) (*confirm.Result, error) {
	addresses := c.redis
	if len(addresses) == 0 {
		for range confirm.ServersOf(run.Exchanges) {
			socket, stop, err := startRedis(ctx)
			if err != nil {
				return nil, err
			}
			defer stop()
			addresses = append(addresses, socket)
		}
	}
	return confirm.Redis(ctx, clockwork.NewRealClock(), addresses, run.Exchanges)
}

func (c *confirmCommand) askZooKeeper(ctx context.Context, run *runner.Outcome) (*confirm.Result, error) {
	address := c.zooKeeper
	if address == "" {
		started, stop, err := startZooKeeper(ctx)
		if err != nil {
			return nil, err
		}
		defer stop()
		address = started
	}
	return confirm.ZooKeeper(ctx, clockwork.NewRealClock(), address, run.Frames)
}

// startRedis starts a server that listens on a socket.
func startRedis(ctx context.Context) (socket string, stop func(), err error) {
	program, err := exec.LookPath("redis-server")
	if err != nil {
		return "", nil, errors.New("redis-server was not found: install it, or name a server with --redis")
	}
	dir, err := os.MkdirTemp("", "picklock-redis-")
	if err != nil {
		return "", nil, cli.Internal(cli.Cause(err))
	}
	socket = filepath.Join(dir, "socket")
	server := exec.Command(program, "--port", "0", "--unixsocket", socket, "--save", "")
	stop, err = launch(ctx, server, dir, func() bool {
		_, err := os.Stat(socket)
		return err == nil
	})
	return socket, stop, err
}

// zooKeeperArchive is where Debian's package puts ZooKeeper; its manifest names everything else that is needed.
const zooKeeperArchive = "/usr/share/java/zookeeper.jar"

// startZooKeeper starts a server that listens on a port of the loopback interface.
func startZooKeeper(ctx context.Context) (address string, stop func(), err error) {
	if _, err := os.Stat(zooKeeperArchive); err != nil {
		return "", nil, fmt.Errorf("ZooKeeper was not found (%s): install Debian's package, or name a server "+
			"with --zookeeper", zooKeeperArchive)
	}
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, cli.Internal(err)
	}
	_ = free.Close()
	address = free.Addr().String()
	_, port, _ := net.SplitHostPort(address)
	dir, err := os.MkdirTemp("", "picklock-zookeeper-")
	if err != nil {
		return "", nil, cli.Internal(cli.Cause(err))
	}
	settings := fmt.Sprintf("dataDir=%s\nclientPort=%s\nclientPortAddress=127.0.0.1\nmaxClientCnxns=0\n"+
		"maxSessionTimeout=3600000\nadmin.enableServer=false\n", dir, port)
	file := filepath.Join(dir, "zoo.cfg")
	if err := os.WriteFile(file, []byte(settings), 0o600); err != nil {
		return "", nil, cli.Internal(cli.Cause(err))
	}
	server := exec.Command("java", "-Xmx512m", "-Dzookeeper.extendedTypesEnabled=true",
		"-Dzookeeper.jmx.log4j.disable=true", "-cp", zooKeeperArchive,
		"org.apache.zookeeper.server.ZooKeeperServerMain", file)
	stop, err = launch(ctx, server, dir, func() bool { return serves(address) })
	return address, stop, err
}

// launch starts a server in a folder of its own, which stop removes, and waits until it is ready.
func launch(ctx context.Context, server *exec.Cmd, dir string, ready func() bool) (stop func(), err error) {
	if server.Dir = dir; server.Start() != nil {
		_ = os.RemoveAll(dir)
		return nil, fmt.Errorf("%s cannot be started", server.Path)
	}
	stop = func() {
		_ = server.Process.Kill()
		_ = server.Wait()
		_ = os.RemoveAll(dir)
	}
	for limit := time.Now().Add(time.Minute); !ready(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(limit) || ctx.Err() != nil {
			stop()
			return nil, fmt.Errorf("%s was started but does not respond", server.Path)
		}
	}
	return stop, nil
}

// serves reports whether a ZooKeeper is ready for clients. It takes connections before that, and leaves them without an
// answer.
func serves(address string) bool {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return false
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(time.Second))
	_, _ = io.WriteString(conn, "srvr")
	about, _ := io.ReadAll(conn)
	return strings.Contains(string(about), "Mode: ")
}
