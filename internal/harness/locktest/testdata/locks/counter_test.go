//go:build counter

package locks

import (
	"testing"

	"github.com/picklock-dev/picklock"
)

func TestTaggedCounter(t *testing.T) {
	tokens(t, func(*picklock.Machine) string { return countedToken() })
}
