package plots

import (
	"fmt"
	"io"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/chart"
)

// write writes the one figure of a command.
func (f *figureFlags) write(out io.Writer, folder, name string, draw func() (*chart.Figure, error)) error {
	figure, err := draw()
	if err != nil {
		return cli.Internal(err)
	}
	_, err = f.draw(io.Discard, folder, []string{name}, func(string) (*chart.Figure, error) { return figure, nil })
	if err == nil {
		fmt.Fprintf(out, "written to %s as %s.csv, .svg, .png and .pdf\n", visible.Line(folder), name)
	}
	return err
}
