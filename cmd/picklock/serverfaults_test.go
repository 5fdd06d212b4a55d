package main

import (
	"bufio"
	"context"
	"io"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
)

func TestFaultFilesInAnyEncoding(t *testing.T) {
	for _, name := range []string{"bom-faults.txt", "cr-faults.txt"} {
		ctx, stop := context.WithCancel(t.Context())
		output, out := io.Pipe()
		go func() {
			execute(ctx, []string{"server", "redis", "--port", "0", "--faults", "testdata/inputs/" + name},
				streams{nil, out, io.Discard})
			out.Close()
		}()
		_, address, _ := strings.Cut((&faultyServer{t: t, out: bufio.NewReader(output)}).line(), " for client on ")
		go func() { _, _ = io.Copy(io.Discard, output) }()
		client := redis.NewClient(&redis.Options{Addr: address})
		if n, err := client.Exists(ctx, "job").Result(); n != 1 {
			t.Errorf("%s: its last fault did not add the key: %v", name, err)
		}
		client.Close()
		stop()
	}
}
