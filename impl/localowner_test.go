package impl

import (
	"net"
	"os"
	"testing"
)

func TestLocalOwner(t *testing.T) {
	owner, err := LocalOwner(7)
	if err != nil || owner.Machine == "" || owner.Process != int64(os.Getpid()) || owner.Thread != 7 {
		t.Errorf("LocalOwner(7) = %v, %v in process %d", owner, err, os.Getpid())
	}
}

func TestMachineName(t *testing.T) {
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	loopback := net.Interface{Flags: net.FlagUp | net.FlagLoopback}
	down := net.Interface{HardwareAddr: net.HardwareAddr{2, 0, 0, 0, 0, 1}}
	up := net.Interface{Flags: net.FlagUp, HardwareAddr: net.HardwareAddr{0x28, 0xd2, 0x44, 0x0e, 0x0d, 0x9a}}
	for _, test := range []struct {
		interfaces []net.Interface
		want       string
	}{
		{[]net.Interface{loopback, down, up}, "28-D2-44-0E-0D-9A"},
		{[]net.Interface{loopback, down}, host},
		{nil, host},
	} {
		if got, err := machineName(test.interfaces); got != test.want || err != nil {
			t.Errorf("machineName(%v) = %q, %v; want %q", test.interfaces, got, err, test.want)
		}
	}
}
