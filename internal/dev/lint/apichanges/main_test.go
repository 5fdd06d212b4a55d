package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func writeModule(t *testing.T, source string) string {
	t.Helper()
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":       {Data: []byte("module example.com/m\ngo 1.27\n")},
		"lock/lock.go": {Data: []byte("package lock\n" + source)},
	})
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestCompare(t *testing.T) {
	before := writeModule(t, "type Lock struct{ Lease int }")
	for source, want := range map[string]string{
		"type Lock struct{ Lease, Added int }": "",
		"type Lock struct{}":                   "- ./lock.Lock.Lease: removed\n",
	} {
		var got strings.Builder
		if err := compare(&got, before, writeModule(t, source)); err != nil || got.String() != want {
			t.Errorf("%s: got %q, %v; want %q", source, got.String(), err, want)
		}
	}
	if err := compare(t.Output(), before, writeModule(t, "type Lock struct{ Lease Undefined }")); err == nil {
		t.Error("a module that does not compile gives no error")
	}
}
