package servers

import (
	"context"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"
	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/faults/servers"
	"github.com/picklock-dev/picklock/impl/timeserver"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim/redis"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// NewServer makes the command server.
func NewServer() *cobra.Command {
	cmd := &cobra.Command{
		Use:        "server",
		Short:      "Run a Redis or ZooKeeper with fault injection",
		SuggestFor: []string{"redis", "timeserver", "zookeeper"},
		Long: `Server runs the simulated Redis or ZooKeeper in real time, on loopback. It
starts empty, keeps its data in memory, and injects the faults of --faults.`,
		Example: `  picklock server redis --port 7777 --faults -
  picklock server zookeeper --clients c1,c2 --faults faults.txt`,
		Args: cobra.ArbitraryArgs,
		RunE: func(*cobra.Command, []string) error { return cli.Usage("want a server: redis, zookeeper or time") },
	}
	cmd.AddCommand(newServerRedis(), newServerZooKeeper(), newServerTime())
	return cmd
}

func newServerRedis() *cobra.Command {
	var f serverFlags
	var to, release string
	cmd := &cobra.Command{
		Use:   "redis",
		Short: "Run a Redis with fault injection",
		Long: `Server redis runs an in-memory Redis, or a proxy for the one at --to. With
--faults - it reads one fault per line from standard input, replies "ok" or an
error, and exits when the input ends.`,
		Example: `  picklock server redis --port 7777 --faults -
  lose reply of client>redis on client before SET`,
		Args: cli.NoArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			version, err := redis.ParseVersion(release)
			options := redis.Options{Version: version, OnUnsupported: func(feature string) {
				fmt.Fprintf(cmd.ErrOrStderr(), "redis: unsupported: %s\n", feature)
			}}
			switch {
			case err != nil:
				return cli.Usage("--server-version: %w", err)
			case to != "" && release != "":
				return cli.Usage("--server-version: the Redis at %s has a version of its own", to)
			case to != "":
				return f.relay(cmd, to)
			case f.record == "":
				server, err := servers.NewRedis(f.clients, options, tellFault(cmd))
				return f.serve(cmd, server, nil, err)
			}
			server, recording, err := runner.RecordRedis(f.lock, f.clients, options, tellFault(cmd))
			return f.serve(cmd, server, recording, err)
		},
	}
	f.register(cmd, 6379)
	cmd.Flags().StringVar(&release, "server-version", "", "`release` to imitate, such as redis-8.8 or valkey-9.1")
	cmd.Flags().StringVar(&to, "to", "", "`address` of a Redis to proxy, such as 127.0.0.1:6379")
	return cmd
}

func newServerZooKeeper() *cobra.Command {
	var f serverFlags
	var tick time.Duration
	cmd := &cobra.Command{
		Use:   "zookeeper",
		Short: "Run a ZooKeeper with fault injection",
		Long: `Server zookeeper runs an in-memory ZooKeeper. With --faults - it reads one fault
per line from standard input, replies "ok" or an error, and exits when the input
ends.`,
		Example: `  picklock server zookeeper --port 7777 --faults -
  expire session of client`,
		Args: cli.NoArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if tick < time.Millisecond || tick > time.Hour {
				return cli.Usage("--tick %v: want 1ms to 1h", tick)
			}
			settings := zookeeper.Settings{Tick: tick}
			server, recording, err := runner.RecordZooKeeper(f.lock, f.clients, settings, tellFault(cmd))
			return f.serve(cmd, server, recording, err)
		},
	}
	f.register(cmd, 2181)
	cmd.Flags().DurationVar(&tick, "tick", zookeeper.DefaultTick, "unit of session timeouts, which last 2 to 20 ticks")
	return cmd
}

func newServerTime() *cobra.Command {
	var port int
	cmd := &cobra.Command{
		Use:   "time",
		Short: "Run the time server of the GETSET lock",
		Long: `Server time runs the time server by which the GETSET lock measures its leases.
Simulated runs have their own.`,
		Example: "  picklock server time",
		Args:    cli.NoArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			server := timeserver.Server{Clock: clockwork.NewRealClock()}
			return Serve(cmd, OnPort(port), "time server on %s", server.Serve)
		},
	}
	registerPort(cmd, &port, 9999)
	return cmd
}

func registerPort(cmd *cobra.Command, port *int, usual int) {
	cmd.Flags().IntVar(port, "port", usual, "`port` on 127.0.0.1; 0 takes a free one")
}

// OnPort is the loopback address with that port.
func OnPort(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// serverFlags are those of a server that fails on demand.
type serverFlags struct {
	port    int
	clients []string
	faults  string
	record  string
	lock    string
}

func (f *serverFlags) register(cmd *cobra.Command, port int) {
	registerPort(cmd, &f.port, port)
	cmd.Flags().StringSliceVar(&f.clients, "clients", []string{"client"},
		"`names` of clients, for faults; they get consecutive ports from --port")
	cmd.Flags().StringVar(&f.faults, "faults", "",
		"`file` with one fault per line, watched for additions; - reads standard input")
	cmd.Flags().StringVar(&f.record, "record", "", "`file` for the history of grants, for picklock check")
	cmd.Flags().StringVar(&f.lock, "lock", "", "`name` of the lock to record: its key, or the parent node of its waiters")
}

// relay stands in front of the Redis at an address.
func (f *serverFlags) relay(cmd *cobra.Command, to string) error {
	if f.record != "" {
		return cli.Usage("--record: cannot record through a proxy to %s", to)
	}
	probe, err := net.DialTimeout("tcp", to, 5*time.Second)
	if err != nil {
		return cli.Usage("--to %s: %w", to, cli.Cause(err))
	}
	_ = probe.Close()
	server, err := servers.NewRelay(f.clients, to, tellFault(cmd))
	return f.serve(cmd, server, nil, err)
}

// serve lets a server run until the command is interrupted or has read all its input. err says why there is none.
func (f *serverFlags) serve(
	cmd *cobra.Command, server *servers.Server, recording *runner.Recording, err error,
) error {
	if err != nil {
		return cli.Usage("--clients %s: %w", strings.Join(f.clients, ","), err)
	}
	if err := f.write(recording); err != nil { // what is there is not of this server, and a wrong path shows now
		return err
	}
	file := faultFile{name: f.faults}
	if f.faults != "" && f.faults != "-" {
		if err := file.inject(server, func(err error) error { return err }); err != nil {
			return err
		}
	}
	var listeners []net.Listener
	for i, client := range f.clients {
		port := f.port
		if port != 0 {
			port += i
		}
		listener, err := listenLoopback(OnPort(port))
		if err != nil {
			return err
		}
		defer listener.Close()
		listeners = append(listeners, listener)
		fmt.Fprintf(cmd.OutOrStdout(), "%s for %s on %s\n", cmd.Name(), client, listener.Addr())
	}
	ctx, stop := context.WithCancel(cmd.Context())
	defer stop()
	switch f.faults {
	case "":
	case "-":
		go func() {
			defer stop()
			injectLines(server, cmd.InOrStdin(), cmd.OutOrStdout())
		}()
	default:
		go file.follow(ctx, server, cmd.ErrOrStderr())
	}
	if err := server.Serve(ctx, listeners); err != nil {
		return cli.Internal(err)
	}
	return f.write(recording)
}

// write writes what was recorded, if that is wanted.
func (f *serverFlags) write(recording *runner.Recording) error {
	if (f.record == "") != (f.lock == "") {
		return cli.Usage("--record FILE and --lock NAME must be used together")
	}
	if f.record == "" {
		return nil
	}
	err := disk.ReplaceFile(f.record, func(w io.Writer) error { return history.Encode(w, recording.History()) })
	if err != nil {
		return fmt.Errorf("--record: %w", err)
	}
	return nil
}

// tellFault says on the standard error what has been injected.
func tellFault(cmd *cobra.Command) servers.Struck {
	return func(fault faults.Fault, machine string) {
		who, what := fault.Describe(machine)
		fmt.Fprintf(cmd.ErrOrStderr(), "%s: %s\n", who, what)
	}
}
