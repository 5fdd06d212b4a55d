package mechanism

import (
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/cause"
)

func goesOn(failover *history.Event) bool {
	_, _, serves := cause.Failover(failover)
	return serves
}
