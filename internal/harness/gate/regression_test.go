package gate

import (
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/impl"
)

func TestRegressionCaseAndEntries(t *testing.T) {
	shown := cause.Defect{Name: "new", Signature: "TryLock: SET"}
	for _, test := range []struct {
		known []impl.KnownDefect
		want  bool
	}{
		{nil, false},
		{[]impl.KnownDefect{{Name: "new"}}, true},
		{[]impl.KnownDefect{{Name: "new", Signatures: "Lock: SET; TryLock: SET"}}, true},
		{[]impl.KnownDefect{{Name: "new", Signatures: "Lock: SET"}}, false},
		{[]impl.KnownDefect{{Name: "old"}}, false},
		{[]impl.KnownDefect{{Name: "old", Signatures: "TryLock: SET"}}, false},
		{[]impl.KnownDefect{{Name: "new", Signatures: "Lock: SET"}, {Name: "new", Signatures: "TryLock: SET"}}, true},
	} {
		if remark, got := accepts(test.known, shown); got != test.want {
			t.Errorf("%+v: got %v: %s", test.known, got, remark)
		}
	}
}
