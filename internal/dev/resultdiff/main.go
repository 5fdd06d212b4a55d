// Command resultdiff shows which results of a fixed set of runs differ between two versions of picklock.
//
// It builds each version, runs that version's own command and reads the output files. It imports nothing of picklock,
// so that it can compare across a change of any package.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
)

const usage = `usage: resultdiff [flags] OLD [NEW]

OLD and NEW are commits, or directories of work trees, whose uncommitted files count. With only OLD, it records.
The exit code is 0 if nothing differs, 1 if something does, and 2 after an error.

`

var (
	partsFlag   = flag.String("parts", "default", "parts to run, with commas: default, all, or any of "+names(allParts))
	jobsFlag    = flag.Int("jobs", 1, "worker processes")
	oldJobsFlag = flag.Int("old-jobs", 0, "worker processes of OLD (default as -jobs)")
	dirFlag     = flag.String("dir", "", "directory of the recordings (default picklock/resultdiff in the user's cache)")
	verboseFlag = flag.Bool("v", false, "list every difference")
)

func main() {
	log.SetFlags(0)
	flag.Usage = func() {
		log.Print(usage)
		flag.PrintDefaults()
	}
	flag.Parse()
	if flag.NArg() < 1 || flag.NArg() > 2 {
		flag.Usage()
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	differs, err := run(ctx, flag.Args())
	stop()
	if err != nil {
		log.Print("resultdiff: ", err)
		os.Exit(2)
	}
	if differs {
		os.Exit(1)
	}
}

func run(ctx context.Context, versions []string) (differs bool, err error) {
	selected, omitted, err := selectParts(*partsFlag)
	if err != nil {
		return false, err
	}
	if *jobsFlag < 1 || *oldJobsFlag < 0 {
		return false, errors.New("-jobs and -old-jobs must be at least 1")
	}
	store, err := storeDirectory()
	if err != nil {
		return false, err
	}
	// Both versions are fixed first, so that a work tree can be edited during the runs.
	var recordings []recording
	for i, version := range versions {
		tree, err := resolve(ctx, version)
		if err != nil {
			return false, err
		}
		r := recording{store: store, tree: tree, jobs: *jobsFlag}
		if i == 0 && *oldJobsFlag > 0 {
			r.jobs = *oldJobsFlag
		}
		recordings = append(recordings, r)
	}
	var sides []results
	for i, r := range recordings {
		log.Printf("%s: %s", versions[i], r.directory())
		err = r.complete(ctx, selected)
		if err != nil {
			return false, fmt.Errorf("%s: %w", versions[i], err)
		}
		side, err := r.read(selected)
		if err != nil {
			return false, fmt.Errorf("%s: %w", versions[i], err)
		}
		sides = append(sides, side)
	}
	if len(sides) == 2 {
		differences := compare(sides[0], sides[1])
		differs = len(differences) > 0
		fmt.Print(report(differences, *verboseFlag))
	}
	fmt.Print(coverage(sides[len(sides)-1], omitted))
	return differs, nil
}

func storeDirectory() (string, error) {
	if *dirFlag != "" {
		return filepath.Abs(*dirFlag)
	}
	cache, err := os.UserCacheDir()
	return filepath.Join(cache, "picklock", "resultdiff"), err
}
