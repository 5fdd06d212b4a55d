package testbuild

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/picklock-dev/picklock/internal/harness/overlay"
)

// keptBinaries bounds the cache. Each has some tens of megabytes.
const keptBinaries = 12

// earlierBinary is the path at which the latest binary of a build is cached. The go command does not link again if its
// output exists and has the build ID of the present sources and flags, so a stale one is never run.
// Every failure of the cache only costs that link.
type earlierBinary string

func (b Build) earlierBinary(command *exec.Cmd) earlierBinary {
	folder, _ := filepath.Abs(b.Folder)
	name := sha256.Sum256(fmt.Append(nil, folder, b.Flags, b.Verbatim))
	return earlierBinary(filepath.Join(overlay.Folder(command), "binaries", fmt.Sprintf("%x", name[:8])))
}

// isFirst reports whether nothing was built yet with this release of Go.
func (e earlierBinary) isFirst() bool {
	_, err := os.Stat(filepath.Dir(string(e)))
	return err != nil
}

func (e earlierBinary) offer(output string) {
	if linkOrCopy(string(e), output) != nil {
		_ = os.Remove(output)
	}
}

func (e earlierBinary) keep(output string) {
	folder := filepath.Dir(string(e))
	_ = os.MkdirAll(folder, 0o777)
	unfinished := fmt.Sprintf("%s-%d", e, os.Getpid())
	defer os.Remove(unfinished)
	if linkOrCopy(output, unfinished) != nil || os.Rename(unfinished, string(e)) != nil {
		return
	}
	var files []fs.FileInfo
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			files = append(files, info)
		}
	}
	slices.SortFunc(files, func(x, y fs.FileInfo) int { return y.ModTime().Compare(x.ModTime()) })
	for _, old := range files[min(len(files), keptBinaries):] {
		_ = os.Remove(filepath.Join(folder, old.Name()))
	}
}

// linkOrCopy may share the file, since the go command replaces an output and never writes into it.
func linkOrCopy(from, to string) error {
	if os.Link(from, to) == nil {
		return nil
	}
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o777)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close())
}
