// Package adapter lends the root package's conversion of a picklock.Lock to other packages of this module, without
// making it public.
package adapter

import (
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Entry validates a picklock.Lock and converts it for the runner. The root package sets it.
var Entry func(lock any, name string) (*impl.Entry, campaign.Description, error)
