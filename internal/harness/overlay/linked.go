package overlay

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
)

// A tool can replace a rewritten file on its way to the compiler, as cover does, and the build still succeeds. So each
// rewritten file gets a stamp, a string that the linker must keep, and the binary is searched for all of them.
const (
	stampPrefix = "picklock-rewritten:"
	stampDigits = 16
)

// stamp returns the declaration that puts a file's stamp into the binary. It does not depend on the directory, so that
// checkouts share their compiled packages under -trimpath.
func (s *Sources) stamp(path string, text []byte) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %s %s", s.ImportPath, filepath.Base(path), text))
	if s.stamps == nil {
		s.stamps = map[string]string{}
	}
	s.stamps[path] = fmt.Sprintf("%x", sum[:stampDigits/2])
	return fmt.Sprintf("\nvar _ = %s.MachineVariable(&[]interface{}{%q})\n", hooks, stampPrefix+s.stamps[path])
}

// Stamps is the set of those in a binary.
type Stamps map[string]bool

// FindStamps searches a binary.
func FindStamps(binary []byte) Stamps {
	found := Stamps{}
	for rest := range bytes.SplitSeq(binary, []byte(stampPrefix)) {
		found[string(rest[:min(len(rest), stampDigits)])] = true
	}
	return found
}

// Unlinked lists the rewritten files that a binary lacks.
func (s *Sources) Unlinked(found Stamps) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.Files)), func(path string) bool { return found[s.stamps[path]] })
}
