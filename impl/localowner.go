package impl

import (
	"fmt"
	"net"
	"os"
	"strings"
)

// LocalOwner returns an owner on this machine and in this process. Goroutines have no IDs, so give each one that
// contends a thread number of its own.
//
// The machine is named by a MAC address, or by its host name if it has none. Containers and cloned machines can have
// equal addresses and process IDs, so an owner is not always unique. In a simulation, use the owner of its machine.
func LocalOwner(thread int64) (Owner, error) {
	interfaces, _ := net.Interfaces() // some sandboxes hide them, and the host name serves there
	machine, err := machineName(interfaces)
	if err != nil {
		return Owner{}, fmt.Errorf("this machine has neither a MAC address nor a host name: %w", err)
	}
	return Owner{Machine: machine, Process: int64(os.Getpid()), Thread: thread}, nil
}

// machineName writes an address as the Java GETSET lock does, such as 28-D2-44-0E-0D-9A.
func machineName(interfaces []net.Interface) (string, error) {
	for _, candidate := range interfaces {
		if candidate.Flags&net.FlagUp != 0 && len(candidate.HardwareAddr) > 0 {
			return strings.ToUpper(strings.ReplaceAll(candidate.HardwareAddr.String(), ":", "-")), nil
		}
	}
	return os.Hostname()
}
