package plots

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/realload"
)

// AddressFlags name real servers.
type AddressFlags struct{ Redis, ZooKeeper string }

func (f *AddressFlags) register(cmd *cobra.Command, purpose string) {
	cmd.Flags().StringVar(&f.Redis, "redis", "", "`address` or URL of a Redis server "+purpose)
	cmd.Flags().StringVar(&f.ZooKeeper, "zookeeper", "", "`address` of a ZooKeeper server "+purpose)
}

// Servers lists the real servers that the flags name.
func (f *AddressFlags) Servers() (all []realload.Server) {
	if f.Redis != "" {
		all = append(all, realload.Server{Kind: scenarios.RedisMachine, Address: f.Redis})
	}
	if f.ZooKeeper != "" {
		all = append(all, realload.Server{Kind: scenarios.ZooKeeperMachine, Address: f.ZooKeeper})
	}
	return all
}

type calibrateCommand struct {
	AddressFlags

	name   string
	budget time.Duration
}

// ProfileFile is the file that calibrate writes.
const ProfileFile = "profile.yaml"

// NewCalibrate makes the command calibrate.
func NewCalibrate() *cobra.Command {
	c := &calibrateCommand{}
	cmd := &cobra.Command{
		Use:   "calibrate --redis ADDRESS",
		Short: "Measure the service times of a real server",
		Long: `Calibrate measures how long a real Redis or ZooKeeper takes for each kind of
request, and writes a profile for "sweep --profile" and for scenarios.

It saturates the server, so use one that nothing else needs meanwhile. It writes
only keys and nodes with a random name, and removes them, also after Ctrl-C.
It exits 2 if a server cannot be measured.`,
		Example: `  picklock calibrate --redis 127.0.0.1:6379 --zookeeper 127.0.0.1:2181
  picklock sweep --profile picklock-out/profile.yaml`,
		Args: cli.NoArguments,
		RunE: c.run,
	}
	c.register(cmd, "to measure")
	cmd.Flags().StringVar(&c.name, "name", "calibrated", "`name` of the profile in captions")
	cmd.Flags().DurationVar(&c.budget, "budget", 10*time.Second, "`time` to spend on each server")
	cmd.Flags().String("out", "", "output `directory` (default "+cli.OutputFolder+")")
	return cmd
}

func (c *calibrateCommand) run(cmd *cobra.Command, _ []string) error {
	switch {
	case len(c.Servers()) == 0:
		return cli.Usage("want the address of a server, such as --redis 127.0.0.1:6379")
	case c.budget < 100*time.Millisecond || c.budget > 10*time.Minute:
		return cli.Usage("--budget %v: want 100ms to 10m", c.budget)
	case !scenarios.IsName(c.name) || c.name == scenarios.NoProfile || c.name == scenarios.DefaultProfile:
		return cli.Usage("--name %q: want lowercase letters, digits and dashes, and not a built-in profile's name", c.name)
	}
	kind := profileKind("")
	if !cmd.Flags().Changed("out") {
		check := func(suffix string) error { return profileKind(suffix).Check(cli.OutputFolder) }
		kind = profileKind(outdir.FreeSuffix(check))
	}
	folder, err := cli.ResultFolder(cmd, cli.OutputFolder, kind.Check)
	if err != nil {
		return err
	}
	profile := scenarios.Profile{Name: c.name, BusyMachine: realload.MachineIsBusy()}
	for _, server := range c.Servers() {
		if err := server.Calibrate(cmd.Context(), c.budget, &profile); err != nil {
			return cli.Fail(cli.ExitUnknown, err.Error())
		}
	}
	if profile.BusyMachine {
		fmt.Fprintln(cmd.ErrOrStderr(), "note: this machine is busy, so the times may be several times too high; "+
			"captions will say so")
	}
	file := filepath.Join(folder, kind.Files[0])
	err = kind.WriteFiles(folder, disk.File{Name: kind.Files[0], Write: disk.Text(string(profile.YAML()))})
	if err != nil {
		return cli.Internal(err)
	}
	fmt.Fprintf(cmd.OutOrStdout(), "%s\nwritten to %s\n", profile.YAML(), file)
	return nil
}

// profileKind knows a profile without a record only by the default name, since users write such files too.
func profileKind(suffix string) outdir.Kind {
	file := strings.TrimSuffix(ProfileFile, ".yaml") + suffix + ".yaml"
	return outdir.Kind{
		Name: "profile" + suffix, Files: []string{file}, Recognize: outdir.ByMainFile(file, "name: calibrated\n"),
	}
}
