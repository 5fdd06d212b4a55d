package anomaly

import (
	"io"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/history"
)

func visualize(r *Report, w io.Writer) error {
	p, err := r.Picture(func(grant history.Event) string { return grant.Node })
	if err != nil {
		return err
	}
	return porcupine.Visualize(p.Model, p.Info, w)
}
