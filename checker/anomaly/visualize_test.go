package anomaly

import (
	"cmp"
	"io"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/history"
)

func visualize(r *Report, w io.Writer) error {
	overlap := cmp.Or(r.Linearizability().Violation, r.Find(Overlap))
	p, err := r.Picture(overlap, func(grant history.Event) string { return grant.Node })
	if err != nil {
		return err
	}
	return porcupine.Visualize(p.Model, p.Info, w)
}
