package outdir

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/disk"
)

// Claim makes the caller the owner of a directory's result with this name, until it calls release or its process ends.
// It returns a *ConflictError if the result has an owner. On a file system without locks, every claim succeeds.
func Claim(dir, name string) (release func(), err error) {
	stage := &Stage{Dir: dir, claims: name}
	err = stage.open()
	if err != nil {
		stage.Close()
		return nil, disk.Plain(err)
	}
	return stage.Close, nil
}

// Lock keeps other writers out of a directory. The caller must not write a result there before it calls unlock.
func Lock(dir string) (unlock func()) { return lockDirectory(dir) }

// prefix begins the name of the hidden directory. That of a claim has the name of the result.
func (s *Stage) prefix() string {
	if s.claims == "" {
		return stagePrefix
	}
	return stagePrefix + s.claims + "."
}

// checkUnclaimed looks for a live stage with the same claim. The caller has the directory's lock.
func (s *Stage) checkUnclaimed() error {
	if s.claims == "" {
		return nil
	}
	files, err := os.ReadDir(s.Dir)
	isRival := func(file os.DirEntry) bool {
		return strings.HasPrefix(file.Name(), s.prefix()) && stateOf(filepath.Join(s.Dir, file.Name())) == held
	}
	if slices.ContainsFunc(files, isRival) {
		return &ConflictError{File: s.Dir, Why: inUse}
	}
	return err
}

const inUse = "is in use by another picklock command"
