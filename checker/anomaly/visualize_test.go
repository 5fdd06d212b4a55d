package anomaly

import (
	"io"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/porcupinepage"
)

func visualize(r *Report, w io.Writer) error {
	return r.Visualize(w, porcupinepage.Caption{}, func(grant history.Event) string { return grant.Node })
}
