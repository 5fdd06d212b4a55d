package source

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// queueProgram shares the seeds out to other machines. It is a program by itself, so that nobody who imports picklock
// inherits a message broker.
const queueProgram = "picklock-queue"

// RegisterQueue adds the flag that lets other machines run the seeds.
func (f *SearchFlags) RegisterQueue(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.Queue, "queue", "", "let other machines run the seeds with \"picklock work\": the `address` "+
		"to listen on, such as :4222, or nats://HOST:PORT of a NATS server")
}

// shareOut lets the workers of a queue run the seeds, if there is one.
func (f *SearchFlags) shareOut(errOut io.Writer) error {
	if f.Queue == "" {
		return nil
	}
	program, err := findQueueProgram()
	if err != nil {
		return err
	}
	f.Workers.Queue = func() *exec.Cmd { return exec.Command(program, "collect", f.Queue, f.In.buildName()) }
	shown := visible.WithoutCredentials(workAddress(f.Queue), f.Queue)
	fmt.Fprintf(errOut, "waiting for workers; start them with: %s\n", f.In.Again("work", shown))
	return nil
}

// workAddress is where workers find a queue.
func workAddress(queue string) string {
	if strings.Contains(queue, "://") {
		return queue
	}
	listen, query, _ := strings.Cut(queue, "?")
	host, port, _ := net.SplitHostPort(listen)
	switch host {
	case "":
		host = "127.0.0.1"
	case "0.0.0.0", "::":
		host, _ = os.Hostname()
	}
	if files, _ := url.ParseQuery(query); files.Get("cert") != "" {
		trusted := url.QueryEscape(cmp.Or(files.Get("ca"), files.Get("cert")))
		return "tls://" + net.JoinHostPort(host, port) + "?ca=" + strings.ReplaceAll(trusted, "%2F", "/")
	}
	return "nats://" + net.JoinHostPort(host, port)
}

// findQueueProgram looks beside this program, then in the PATH.
func findQueueProgram() (string, error) {
	if program, err := os.Executable(); err == nil {
		beside := filepath.Join(filepath.Dir(program), queueProgram)
		if runtime.GOOS == "windows" {
			beside += ".exe"
		}
		if _, err := os.Stat(beside); err == nil {
			return beside, nil
		}
	}
	program, err := exec.LookPath(queueProgram)
	if err != nil {
		return "", fmt.Errorf("%s is not installed; in a clone of picklock, go -C queue install ./%s does that", queueProgram,
			queueProgram)
	}
	return program, nil
}

// buildName tells the build whose results count from all others.
func (in *LockSource) buildName() string {
	b := in.Build()
	return visible.Line(strings.TrimSpace(b.Version + " " + b.Sum))
}

// NewWork makes the command work.
func NewWork(in *LockSource) *cobra.Command {
	f := SearchFlags{In: in}
	cmd := &cobra.Command{
		Use:   "work ADDRESS",
		Short: "Run seeds for picklock on another machine",
		// The list of commands has to fit on a terminal, and "run --queue" says this one.
		Hidden: true,
		Long: `Work runs seeds from the queue of "picklock run --queue" until none are left.
Workers can start and stop at any time; unfinished seeds are reassigned.

Every machine needs the same build of picklock, and with --in the same package.`,
		Example: `  picklock work nats://10.0.0.5:4222
  picklock work nats://10.0.0.5:4222 --in ./mylock`,
		Args: cli.OneArgument("the address of the queue, such as nats://10.0.0.5:4222"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.readJobs(); err != nil {
				return err
			}
			program, err := findQueueProgram()
			if err != nil {
				return err
			}
			queue := exec.Command(program, "work", args[0], in.buildName(), strconv.Itoa(f.jobs))
			return f.work(cmd, queue)
		},
	}
	f.registerJobs(cmd)
	return cmd
}

// work runs what the queue hands out. What is wrong with the queue, its program says.
func (f *SearchFlags) work(cmd *cobra.Command, queue *exec.Cmd) error {
	queue.Stderr = cmd.ErrOrStderr()
	answers, err := queue.StdinPipe()
	if err != nil {
		return cli.Internal(err)
	}
	tasks, err := queue.StdoutPipe()
	if err != nil {
		return cli.Internal(err)
	}
	if err := queue.Start(); err != nil {
		return cli.Internal(err)
	}
	err = f.Workers.Serve(cmd.Context(), tasks, answers)
	answers.Close()
	ended := queue.Wait()
	switch {
	case cmd.Context().Err() != nil:
		return cli.Fail(cli.ExitUnknown, "interrupted")
	case err != nil:
		return cli.Internal(err)
	case ended != nil:
		return cli.Exit(cli.ExitInternal)
	}
	return nil
}

// Build names this program, and the very build that runs the seeds.
func (in *LockSource) Build() campaign.Build {
	program, _ := os.Executable()
	if in.Pkg != nil {
		program = in.Pkg.Build
	}
	return campaign.BuildOf(artifact.Version(), program)
}
