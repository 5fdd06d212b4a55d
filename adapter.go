package picklock

import (
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/harness/adapter"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func init() {
	adapter.Entry = func(lock any, name string) (*impl.Entry, campaign.Description, error) {
		l := lock.(Lock)
		if err := l.check(); err != nil {
			return nil, campaign.Description{}, err
		}
		e := l.entry(name)
		return e, campaign.Description{
			Name: name, Backend: e.Backend, Guarantees: e.Guarantees, Servers: l.Servers, Lease: l.Lease,
		}, nil
	}
}
