// Picklock-queue shares the seeds of one picklock campaign out to any number of machines, through NATS JetStream.
//
// Picklock starts it and talks to it with JSON lines, in the words in which it talks to its own worker processes. Of
// those this program knows only what it needs: row and place, by which tasks and their answers are told apart, and the
// place of a catch, behind which no task of its row counts any more.
//
//	picklock-queue collect ADDRESS BUILD      reads tasks and writes answers, for "picklock run --queue"
//	picklock-queue work ADDRESS BUILD JOBS    writes tasks and reads answers, for "picklock work"
//
// The queue holds nothing that cannot be lost: what has no answer yet is published again.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"
)

func main() {
	signal.Ignore(os.Interrupt, syscall.SIGHUP) // they reach all processes of a terminal, and picklock decides
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) < 3 {
		return errors.New("picklock starts this program: use picklock run --queue ADDRESS and picklock work ADDRESS")
	}
	a, err := parseAddress(args[1])
	if err != nil && strings.Contains(args[1], "@") {
		return errCredentials
	} else if err != nil {
		return err
	}
	switch {
	case args[0] == "collect" && len(args) == 3:
		return collect(a, args[2], os.Stdin, os.Stdout)
	case args[0] == "work" && len(args) == 4:
		jobs, err := strconv.Atoi(args[3])
		if err != nil || jobs < 1 {
			return fmt.Errorf("%s jobs: want a number above zero", args[3])
		}
		return work(a, args[2], jobs, os.Stdin, os.Stdout)
	}
	return fmt.Errorf("%q: want collect or work", args[0])
}

// What collectors and workers have agreed on.
const (
	streamName   = "picklock"
	consumerName = "workers"
	taskSubject  = "picklock.task."  // then the collector, the row and the place
	askSubject   = "picklock.ask."   // then the collector: is this task still wanted?
	tellSubject  = "picklock.tell."  // then the collector: here is an answer
	helloSubject = "picklock.hello"  // a worker is there
	overSubject  = "picklock.over"   // a collector needs no worker any more
	buildHeader  = "Picklock-Build"  // that must run the task
	fromHeader   = "Picklock-Sender" // the collector

	beat     = 2 * time.Second // between signs of life
	patience = 5 * beat        // without a sign of life what a worker has goes to another one
)

// spot tells the tasks of a collector apart.
type spot struct {
	Row   int `json:"row"`
	Place int `json:"place"`
}
