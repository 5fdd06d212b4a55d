package guest

import (
	"io"
	"regexp"
	"strconv"
)

var infoReply = regexp.MustCompile(`\$(\d{1,5})\r\n(# Server)\r\nredis_version:`)

// receive reads the data for one step. An INFO reply is never split, although it has outgrown the buffer: each step
// reads the clock, and under jitter a second step would change the hashes of released seeds.
func receive(wire io.Reader, buffer []byte) ([]byte, error) {
	n, err := wire.Read(buffer)
	if n < len(buffer) {
		return buffer[:n], err
	}
	at := infoReply.FindSubmatchIndex(buffer)
	if at == nil {
		return buffer, err
	}
	size, _ := strconv.Atoi(string(buffer[at[2]:at[3]]))
	missing := at[4] + size + len("\r\n") - n
	if missing <= 0 {
		return buffer, err
	}
	rest := make([]byte, missing+len(buffer)) // later replies may have arrived too
	n, err = wire.Read(rest)
	return append(buffer[:len(buffer):len(buffer)], rest[:n]...), err
}
