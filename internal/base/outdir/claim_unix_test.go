//go:build unix

package outdir

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestClaim(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "out")
	release, err := Claim(dir, "sweep")
	if err != nil {
		t.Fatal(err)
	}
	_, err = Claim(dir, "sweep")
	if _, conflicts := errors.AsType[*ConflictError](err); !conflicts {
		t.Errorf("a second claim gives %v", err)
	}
	releaseOther, err := Claim(dir, "herd")
	if err != nil {
		t.Fatalf("another result in the directory: %v", err)
	}
	releaseOther()
	release()
	_, err = os.Stat(dir)
	if !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the empty directory stays: %v", err)
	}
}
