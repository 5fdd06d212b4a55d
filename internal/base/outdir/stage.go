package outdir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/disk"
)

const (
	stagePrefix = ".picklock-partial-"
	// ownerFile is locked for as long as the process that made the stage lives.
	ownerFile = "owner"
)

// Stage is a hidden directory for drafts of results. It lies in the output directory, so that a rename publishes a
// file.
type Stage struct {
	// Dir is the output directory. The first draft creates it.
	Dir string

	claims  string // the name of the result that it owns, if any; see Claim
	hidden  string
	owner   *os.File
	created []string // directories, innermost first
	drafts  int
}

// Draft creates an empty directory for the files of one result.
func (s *Stage) Draft() (string, error) {
	if s.owner == nil {
		err := s.open()
		if err != nil {
			return "", disk.Plain(err)
		}
	}
	s.drafts++
	draft := filepath.Join(s.hidden, strconv.Itoa(s.drafts))
	return draft, disk.Plain(os.Mkdir(draft, 0o777))
}

func (s *Stage) open() error {
	for dir := filepath.Clean(s.Dir); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		_, err := os.Lstat(dir)
		if !errors.Is(err, fs.ErrNotExist) {
			break
		}
		s.created = append(s.created, dir)
	}
	err := os.MkdirAll(s.Dir, 0o777)
	if err != nil {
		return err
	}
	removeStages(s.Dir)
	unlock := lockDirectory(s.Dir) // or another process could take the new stage for an abandoned one
	defer unlock()
	err = s.checkUnclaimed()
	if err != nil {
		return err
	}
	s.hidden, err = os.MkdirTemp(s.Dir, s.prefix())
	if err != nil {
		return err
	}
	s.owner, err = os.Create(filepath.Join(s.hidden, ownerFile))
	if err == nil {
		tryLock(s.owner) // on a file system without locks, nobody takes it for abandoned either
	}
	return err
}

// Close removes the drafts, and the directories that were created only for them.
func (s *Stage) Close() {
	if s.owner != nil {
		_ = s.owner.Close() // NFS cannot remove the directory of an open file
	}
	if s.hidden != "" {
		_ = os.RemoveAll(s.hidden) // the next command removes what stays
	}
	for _, dir := range s.created {
		RemoveIfEmpty(dir)
	}
}

// removeStages removes the stages of processes that were killed.
func removeStages(dir string) {
	unlock := lockDirectory(dir)
	defer unlock()
	files, _ := os.ReadDir(dir) // litter that stays does no harm
	for _, file := range files {
		hidden := filepath.Join(dir, file.Name())
		if file.IsDir() && strings.HasPrefix(file.Name(), stagePrefix) && stateOf(hidden) == free {
			_ = os.RemoveAll(hidden)
		}
	}
}

// lockState is what an attempt to lock a file has found.
type lockState int

const (
	undecided lockState = iota // the file cannot be locked at all
	free
	held
)

// stateOf tells whether the process that made a stage lives.
func stateOf(hidden string) lockState {
	owner, err := os.OpenFile(filepath.Join(hidden, ownerFile), os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return free
	} else if err != nil {
		return undecided
	}
	defer func() { _ = owner.Close() }()
	return tryLock(owner)
}
