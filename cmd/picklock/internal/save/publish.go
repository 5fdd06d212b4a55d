package save

import (
	"path"
	"path/filepath"
	"regexp"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/reports/index"
)

// Publish lets the link in the folder of runs point to a run, whose place is seen from that folder, and brings the
// index up to date.
func Publish(out, place string) error {
	err := outdir.Link(filepath.Join(out, cli.LatestLink), place, isPlaceOfRun.MatchString)
	if err != nil {
		return err
	}
	return index.Write(out)
}

// ListingOfFigures is the address of the index, as seen from a directory of figures. It is "" unless they lie in the
// folder of runs.
func ListingOfFigures(folder string) string {
	place, err := filepath.Rel(cli.OutputFolder, folder)
	if err != nil || !filepath.IsLocal(place) {
		return ""
	}
	up, _ := filepath.Rel(place, ".") // both are relative
	return path.Join(filepath.ToSlash(up), index.Name(cli.OutputFolder))
}

// PublishFigures brings the index up to date with figures of several runs, if they lie in the folder of runs.
func PublishFigures(folder string) error {
	if ListingOfFigures(folder) == "" {
		return nil
	}
	if err := index.Write(cli.OutputFolder); err != nil {
		return cli.Internal(err)
	}
	return nil
}

// isPlaceOfRun tells picklock's link from one that the user has made.
var isPlaceOfRun = regexp.MustCompile(`^[^/\\]+[/\\][^/\\]+[/\\](seed-\d|schedule)[^/\\]*$`)
