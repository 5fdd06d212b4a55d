package overlay

// sockets lets sim/sockets.go stop every write to a real socket of package net. The kernel's confinement cannot: it
// exists only on Linux, and sees no connection that was opened before it.
var sockets = patch{
	changes: map[string][]change{
		"net/fd_posix.go": {
			{name: "netFD.Write", first: withholdBytes},
			{name: "netFD.writeTo", first: withholdBytes},
			{name: "netFD.writeToInet4", first: withholdBytes},
			{name: "netFD.writeToInet6", first: withholdBytes},
			{name: "netFD.writeMsg", first: withholdMessage},
			{name: "netFD.writeMsgInet4", first: withholdMessage},
			{name: "netFD.writeMsgInet6", first: withholdMessage},
		},
		"net/writev_unix.go": {{name: "netFD.writeBuffers", first: "if isSealed() { return fd.withholdBuffers(v) }"}},
		"net/fd_windows.go":  {{name: "netFD.writeBuffers", first: "if isSealed() { return fd.withholdBuffers(buf) }"}},
		"net/rawconn.go": {
			{name: "rawConn.Write", first: "if c.ok() && isSealed() { c.fd.withhold(0); return syscall.EACCES }"},
			{name: "rawConn.PollFD", first: "if isSealed() { return nil }"}, // package os then copies with Write
		},
		"net/sendfile.go":     {{name: "sendFile", first: copyWithWrite}},
		"net/splice_linux.go": {{name: "spliceFrom", first: copyWithWrite}, {name: "spliceTo", first: copyWithWrite}},
	},
	added: map[string]string{"net/machine_sockets.go": `package net

import (
	"syscall"
	_ "unsafe"
)

//go:linkname machineSealed
var machineSealed func() bool

// machineRefusedWrite is told the peer of a write that has failed.
//
//go:linkname machineRefusedWrite
var machineRefusedWrite func(address string)

func isSealed() bool { return machineSealed != nil && machineSealed() }

// withhold takes the place of a write. A datagram is lost, as any can be.
func (fd *netFD) withhold(size int) (int, error) {
	if fd.sotype == syscall.SOCK_DGRAM {
		return size, nil
	}
	peer := fd.raddr
	if peer == nil {
		peer = fd.laddr
	}
	address := fd.net
	if peer != nil {
		address = peer.String()
	}
	machineRefusedWrite(address)
	return 0, syscall.EACCES
}

func (fd *netFD) withholdBuffers(buffers *Buffers) (int64, error) {
	size := 0
	for _, b := range *buffers {
		size += len(b)
	}
	n, err := fd.withhold(size)
	buffers.consume(int64(n))
	return int64(n), err
}
`},
}

const (
	withholdBytes   = "if isSealed() { return fd.withhold(len(p)) }"
	withholdMessage = "if isSealed() { if n, err = fd.withhold(len(p)); err == nil { oobn = len(oob) }; return }"
	copyWithWrite   = "if isSealed() { return 0, nil, false }"
)
