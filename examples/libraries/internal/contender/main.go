// Command contender runs an adapter against real servers, for the test in package realservers:
//
//	contender ADAPTER HOST:PORT,... KEY
//
// Its twins for Python, Node and Java are in examples/guests/table/real, and take the adapter's file first.
//
// A contender prints "lease MILLISECONDS", and then reads one command on each line: first "connect 0", and then
// "lock N" and "unlock N", where N numbers the acquires. It replies to each with "ok" or "error TEXT". At any time it
// passes on what the library says of a hold: "token N TOKEN", "until N UNIX_MILLISECONDS" and "lost N".
package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/examples/libraries/internal/adapters"
)

func main() {
	if len(os.Args) != 4 || adapters.ByName[os.Args[1]].Connect == nil {
		log.Fatal("usage: contender ADAPTER HOST:PORT,... KEY")
	}
	adapter := adapters.ByName[os.Args[1]]
	fmt.Println("lease", adapter.Lease.Milliseconds())
	var acquire adapters.Acquire
	var hold adapters.Hold
	for {
		var command, call string
		_, err := fmt.Scanln(&command, &call)
		if err != nil {
			return
		}
		switch command {
		case "connect":
			acquire, err = adapter.Connect(machine{strings.Split(os.Args[2], ","), os.Args[3], adapter.Lease})
		case "lock":
			hold, err = acquire(context.Background())
			hold = reported(call, hold)
		case "unlock":
			err = hold.Release(context.Background())
		}
		if err != nil {
			fmt.Printf("error %q\n", err)
		} else {
			fmt.Println("ok")
		}
	}
}

// reported passes on what the library says of a hold, until its release.
func reported(call string, hold adapters.Hold) adapters.Hold {
	if hold.Token != 0 {
		fmt.Println("token", call, hold.Token)
	}
	if hold.Until == nil && hold.Lost == nil {
		return hold
	}
	var deadline time.Time
	reportDeadline := func() {
		if hold.Until != nil && !hold.Until().Equal(deadline) {
			deadline = hold.Until()
			fmt.Println("until", call, deadline.UnixMilli())
		}
	}
	reportDeadline()
	released := make(chan struct{})
	go func() {
		for {
			select {
			case <-released:
				return
			case <-hold.Lost:
				fmt.Println("lost", call)
				return
			case <-time.After(100 * time.Millisecond):
				reportDeadline()
			}
		}
	}()
	return adapters.Hold{Release: func(ctx context.Context) error {
		close(released)
		return hold.Release(ctx)
	}}
}

// machine is this process.
type machine struct {
	servers []string
	key     string
	lease   time.Duration
}

func (m machine) Key() string          { return m.key }
func (m machine) Lease() time.Duration { return m.lease }
func (m machine) Servers() []string    { return m.servers }
func (m machine) Cleanup(func())       {} // the test kills the process

func (m machine) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, network, address)
}

func (m machine) Redises(changes ...func(*redis.Options)) (clients []*redis.Client) {
	for _, address := range m.servers {
		options := &redis.Options{Addr: address}
		for _, change := range changes {
			change(options)
		}
		clients = append(clients, redis.NewClient(options))
	}
	return clients
}
