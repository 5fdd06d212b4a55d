package ci

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestLostOutputCostsNoFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "junit.xml")
	formats, err := ParseFormats([]string{"json", "junit=" + file})
	if err != nil {
		t.Fatal(err)
	}
	_, lost := io.Pipe()
	_ = lost.Close()
	err = Write(lost, formats, &Campaign{}, nil)
	_, missing := os.Stat(file)
	if !errors.Is(err, io.ErrClosedPipe) || missing != nil {
		t.Errorf("Write gives %v, and the file %v", err, missing)
	}
}
