package realserver

import (
	"bytes"
	"os/exec"
	"sync"
)

// isRedis6 reports whether the redis-server on PATH lacks the settings bind-source-addr and cluster-port. It connects
// from its bound address anyway, and has its Cluster bus 10000 ports above that for clients.
var isRedis6 = sync.OnceValue(func() bool {
	version, err := exec.Command("redis-server", "--version").Output()
	return err == nil && bytes.Contains(version, []byte(" v=6."))
})

// since7 returns a line of the configuration, or an empty one for Redis 6.
func since7(line string) string {
	if isRedis6() {
		return ""
	}
	return line
}

func ownBusPort() int {
	if isRedis6() {
		return directPort + 10000
	}
	return directBusPort
}

// addSlots assigns the slots from first up to but excluding end.
func (r *Redis) addSlots(first, end int) {
	command := []any{"CLUSTER", "ADDSLOTS"}
	for slot := first; slot < end; slot++ {
		command = append(command, slot)
	}
	r.Do(command...)
}
