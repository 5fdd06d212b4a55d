package guest

import (
	"fmt"
	"net"
	"strconv"
	"strings"
)

// addresses are the IP and the MAC address of a client machine. They stay when it restarts.
func addresses(name string) (ip, mac string) {
	number, _ := strconv.Atoi(strings.TrimPrefix(name, "c"))
	padded := append(make(net.HardwareAddr, 6), name...)
	return fmt.Sprintf("10.1.%d.%d", number/256%256, number%256), padded[len(padded)-6:].String()
}
