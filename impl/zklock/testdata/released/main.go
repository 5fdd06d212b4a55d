// This program is built on the previous release. Its goroutines take one lock again and again until its input is
// closed, and append each critical section to a file.
//
//	released ADDRESS NAME GOROUTINES FILE
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/impl/zklock"
)

func main() {
	locks, err := zklock.Connect([]string{os.Args[1]}, zklock.WithSessionTimeout(40*time.Second))
	check(err)
	goroutines, err := strconv.Atoi(os.Args[3])
	check(err)
	file, err := os.OpenFile(os.Args[4], os.O_WRONLY|os.O_APPEND, 0)
	check(err)
	ctx, stop := context.WithCancel(context.Background())
	var all sync.WaitGroup
	for range goroutines {
		all.Go(func() {
			for ctx.Err() == nil {
				err := locks.Do(ctx, os.Args[2], func(_ context.Context, token int64) error {
					fmt.Fprintln(file, "old", token)
					time.Sleep(time.Millisecond)
					_, err := fmt.Fprintln(file, "old", token)
					return err
				})
				if ctx.Err() == nil {
					check(err)
				}
			}
		})
	}
	_, _ = io.Copy(io.Discard, os.Stdin)
	stop()
	all.Wait()
	check(locks.Close())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
