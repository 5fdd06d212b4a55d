package plots

import (
	"fmt"
	"io"
	"math"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/chart"
)

// figureFlags say where the figures of a command are to stand.
type figureFlags struct {
	width, height vg.Length
	title         string
	noNotes       bool
	// xScale and yScale are for the figures of a sweep.
	xScale, yScale chart.Scale

	cmd   *cobra.Command // whose standard error gets notes
	noted []string
}

func (f *figureFlags) register(cmd *cobra.Command) {
	f.cmd = cmd
	cmd.PreRunE = func(*cobra.Command, []string) error { return f.check() }
	cli.Parse(cmd, &f.width, "width", "`width` on paper, such as 85mm, with 7 pt text; captions.txt has the captions",
		paperLength("width", 50))
	cli.Parse(cmd, &f.height, "height", "with --width, the `height` of each figure with its legend and notes",
		paperLength("height", 20))
	cmd.Flags().StringVar(&f.title, "title", "", "with --width, the `title` of the figures (default none)")
	cmd.Flags().BoolVar(&f.noNotes, "no-notes", false, "with --width, move the notes below each figure to captions.txt")
}

// check refuses the flags that need --width without it.
func (f *figureFlags) check() error {
	switch {
	case f.width == 0 && f.height > 0:
		return cli.Usage("--height is for a figure on paper; also give --width, such as 85mm")
	case f.width == 0 && f.noNotes:
		return cli.Usage("--no-notes is for a figure on paper; also give --width, such as 85mm")
	}
	return nil
}

// paperLength returns a parser for a length of at least so many millimetres.
func paperLength(name string, least vg.Length) func(string) (vg.Length, error) {
	return func(text string) (vg.Length, error) {
		length, err := vg.ParseLength(text)
		inRange := length >= least*vg.Millimeter && length <= vg.Length(500)*vg.Millimeter
		if err != nil || !inRange {
			return 0, fmt.Errorf("%q: want a %s from %.0fmm to 500mm", text, name, least)
		}
		return length, nil
	}
}

// draw writes a figure of each kind, prints where it is or why there is none, and counts them.
func (f *figureFlags) draw(
	out io.Writer, d *draft, sub string, kinds []string, draw func(kind string) (*chart.Figure, error),
) (drawn int, err error) {
	for _, kind := range kinds {
		figure, err := draw(kind)
		if err != nil {
			fmt.Fprintf(out, "%s: not drawn: %s\n", kind, cli.OneLine(err.Error()))
			continue
		}
		entry := caption{figure: kind}
		if f.width > 0 {
			figure, entry.text = f.forPaper(figure)
			f.noteSize(kind, figure)
		}
		if err := chart.WriteFigure(filepath.Join(d.dir, sub), kind, figure); err != nil {
			return drawn, cli.Internal(err)
		}
		fmt.Fprintf(out, "%s: %s\n", kind, filepath.Join(d.folder, sub, kind+".svg"))
		f.noteGlyphs(figure)
		d.captions[sub] = append(d.captions[sub], entry)
		drawn++
	}
	return drawn, nil
}

// forPaper returns the figure as the flags want it, and its entry in the captions file.
func (f *figureFlags) forPaper(figure *chart.Figure) (*chart.Figure, string) {
	text := visible.Line(figure.Caption())
	figure = figure.ForPaper(f.width, f.title).WithHeight(f.height)
	if !f.noNotes {
		return figure, text
	}
	if notes := figure.Notes(); notes != "" {
		text += "\nNotes: " + visible.Line(notes)
	}
	return figure.WithoutNotes(), text
}

// noteSize says so if a figure does not fit the size that was asked for.
func (f *figureFlags) noteSize(kind string, figure *chart.Figure) {
	if figure.Crowded() {
		cli.WriteLine(f.cmd.ErrOrStderr(), "note: ", "some labels of "+kind+" overlap; raise --width or --height")
	}
	millimetres := float64(figure.Height() / vg.Millimeter)
	if f.height == 0 || math.Abs(millimetres-float64(f.height/vg.Millimeter)) < 0.01 {
		return
	}
	note := fmt.Sprintf("%s needs a height of %.0fmm, and was drawn with that", kind, math.Ceil(millimetres))
	if figure.WithoutNotes().Height() < figure.Height() && figure.Height() > f.height {
		note += "; --no-notes makes it lower"
	}
	cli.WriteLine(f.cmd.ErrOrStderr(), "note: ", note)
}

// noteGlyphs warns of characters that a figure's files lack, once for the same ones.
func (f *figureFlags) noteGlyphs(figure *chart.Figure) {
	if missing := figure.MissingGlyphs(); missing != "" && !slices.Contains(f.noted, missing) {
		f.noted = append(f.noted, missing)
		cli.WriteLine(f.cmd.ErrOrStderr(), "note: ", missing+"; use the SVG, or other characters")
	}
}

// write writes the one figure of a command. If there is more to publish, besides does that once the figure is drawn.
func (f *figureFlags) write(
	out io.Writer, folder, name string, draw func() (*chart.Figure, error), besides func() error,
) error {
	figure, err := draw()
	if err != nil {
		return cli.Internal(err)
	}
	kind := figureKind(name)
	folder = kind.Destination(folder, true)
	err = writeResult(kind, folder, func(d *draft) error {
		_, err := f.draw(io.Discard, d, "", []string{name}, func(string) (*chart.Figure, error) { return figure, nil })
		if err != nil || besides == nil {
			return err
		}
		return besides()
	})
	if err == nil {
		fmt.Fprintf(out, "written to %s as %s.csv, .svg, .png and .pdf\n", visible.Line(folder), name)
	}
	return err
}
