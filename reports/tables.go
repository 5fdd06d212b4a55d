package reports

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/timeline"
)

// Tables lists the tables of a run's data directory.
func Tables() []string {
	var names []string
	for _, d := range datasets {
		names = append(names, d.name)
	}
	return names
}

// WriteTable writes one of the [Tables] as CSV.
func WriteTable(w io.Writer, tl *timeline.Timeline, name string) error {
	i := slices.Index(Tables(), name)
	if i < 0 {
		return fmt.Errorf("unknown table %q: want one of %s", name, strings.Join(Tables(), ", "))
	}
	return datasets[i].write(w, tl)
}
