package sim

import (
	"io"
	"net"
	"testing"
)

// The goroutine that writes to a program may get its turn only after the connection was reset in the world.
func TestResetFollowsWhatHasArrived(t *testing.T) {
	program, socket := net.Pipe()
	v := &visitor{outbox: newOutbox(), socket: socket, conn: &ServiceConn{&end{closed: true}}}
	v.Bytes([]byte("reply"))
	v.Closed()
	go v.drain(socket)
	if got, _ := io.ReadAll(program); string(got) != "reply" {
		t.Errorf("the program got %q", got)
	}
}
