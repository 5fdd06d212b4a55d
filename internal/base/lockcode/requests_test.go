package lockcode

import (
	"runtime"
	"slices"
	"testing"
)

func TestUnknownClientIsFoundByItsWrites(t *testing.T) {
	stack := []runtime.Frame{
		{Function: "example.com/app.counted.Write", File: "/app/metrics.go"},
		{Function: "example.com/fork/v2/internal/pool.(*Conn).Flush", File: "/mod/fork/v2@v2.1.0/internal/pool/conn.go"},
		{Function: "example.com/fork/v2.(*Client).Set", File: "/mod/fork/v2@v2.1.0/client.go"},
		{Function: "example.com/fork/v2/mutex.Lock", File: "/mod/fork/v2@v2.1.0/mutex/mutex.go"},
	}
	name, dependency := Speaker(stack)
	own, library := Request(stack[1:], name)
	if !dependency || !slices.Equal(own, stack[3:]) || !slices.Equal(library, []string{"Flush", "Set"}) {
		t.Errorf("the client is %q (dependency: %t), its functions %q, and the lock %v", name, dependency, library, own)
	}
}
