package servers

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/faults/servers"
	"github.com/picklock-dev/picklock/internal/base/textfile"
)

// injectLines arms a fault for each line that comes, and answers each with a line.
func injectLines(server *servers.Server, in io.Reader, out io.Writer) {
	for lines := bufio.NewScanner(textfile.NewReader(in)); lines.Scan(); {
		armed, err := server.Inject(lines.Text())
		if err != nil {
			fmt.Fprintln(out, "error: "+cli.OneLine(err.Error()))
			continue
		}
		<-armed
		fmt.Fprintln(out, "ok")
	}
}

// faultFile is a file with a fault on each line, which may grow.
type faultFile struct {
	name  string
	known []string // the lines when it was read last
}

// inject arms the faults from the first line on that is another than before. A wrong line ends it if wrong returns an
// error.
func (f *faultFile) inject(server *servers.Server, wrong func(error) error) error {
	text, err := textfile.ReadOnce(f.name, textfile.MaxScenario)
	if err != nil {
		return cli.Usage("--faults %s: %w", f.name, err)
	}
	lines, before := strings.Split(text, "\n"), f.known
	if before != nil {
		lines = lines[:len(lines)-1] // what has no end yet is still being written
	}
	f.known = lines
	for i, line := range lines {
		if i < len(before) && line == before[i] {
			continue
		}
		before = nil
		if _, err := server.Inject(line); err != nil {
			if err := wrong(cli.Usage("%s, line %d: %w", f.name, i+1, err)); err != nil {
				return err
			}
		}
	}
	return nil
}

// follow injects what is added to the file until ctx ends, and reports what is wrong with it.
func (f *faultFile) follow(ctx context.Context, server *servers.Server, out io.Writer) {
	report := func(err error) error {
		fmt.Fprintf(out, "%s: %s\n", cli.ProgramName(), cli.OneLine(err.Error()))
		return nil
	}
	for look := time.Tick(100 * time.Millisecond); ctx.Err() == nil; <-look {
		_ = f.inject(server, report) // an editor may have taken the file away for a moment
	}
}
