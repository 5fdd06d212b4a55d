package source

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/guest"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
)

// refuseGuestDirectory names the files that could be meant by a directory without Go.
func refuseGuestDirectory(dir string) error {
	const mostNamed = 5
	entries, _ := os.ReadDir(dir) // an import path is no directory
	var files []string
	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		if filepath.Ext(path) == ".go" {
			return nil
		}
		if guest.Handles(path) {
			files = append(files, visible.Shell(path))
		}
	}
	if len(files) == 0 {
		return nil
	}
	if len(files) > mostNamed {
		files = append(files[:mostNamed], "another")
	}
	return fmt.Errorf("it has no Go files; name the file of your lock in place of the directory: %s",
		quantity.Choice(files))
}

// guestFlags are the flags for a file of --in that is not Go.
type guestFlags struct{ guest.File }

func (f *guestFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.Runtime, "runtime", "", "with --in FILE, the `program` that runs it, if not the one in PATH")
	cmd.Flags().StringVar(&f.Classpath, "classpath", "",
		"with --in FILE.java, the class `path` of its libraries (default CLASSPATH, or else from pom.xml)")
	cmd.Flags().StringSliceVar(&f.Shared, "shared", nil,
		"with --in FILE, `packages` to load once for all simulated machines")
	for _, name := range []string{"runtime", "classpath", "shared"} {
		cmd.Flags().Lookup(name).Hidden = cmd.Name() == "debug" // it is for Go only
	}
}

// words repeats the flags that were given.
func (f *guestFlags) words() (words []string) {
	for _, flag := range [][]string{
		{"--runtime", f.Runtime}, {"--classpath", f.Classpath}, {"--shared", strings.Join(f.Shared, ",")},
	} {
		if flag[1] != "" {
			words = append(words, flag...)
		}
	}
	return words
}

// check refuses flags that would have no effect on what --in names.
func (f *guestFlags) check(p *locktest.Package) error {
	switch words, isGuest := f.words(), guest.Handles(p.Name); {
	case !isGuest && len(words) > 0:
		return cli.Usage("%s needs --in and a file that is not Go", words[0])
	case isGuest && !p.Clocks:
		return cli.Usage("--build plain is for Go packages; other languages always have simulated clocks")
	}
	return nil
}
