//go:build !linux

package guest

type affinity struct{}

func newAffinity(_, _ int) *affinity { return nil }
func (*affinity) step()              {}
func (*affinity) end()               {}
