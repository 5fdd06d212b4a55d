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

func TestMovedTypeIsComparedInItsNewPlace(t *testing.T) {
	before := writeModule(t, "type Lock struct{ Lease int }\nfunc New() *Lock { return nil }")
	for home, want := range map[string]string{
		"type Lock struct{ Lease int }":    "",
		"type Lock struct{}":               "- ./lock.Lock.Lease: removed\n",
		"type Lock struct{ Lease string }": "- ./lock.Lock.Lease: changed from int to string\n",
	} {
		after := writeModule(t, "import \"example.com/m/home\"\ntype Lock = home.Lock\nfunc New() *Lock { return nil }")
		if err := os.CopyFS(after, fstest.MapFS{"home/home.go": {Data: []byte("package home\n" + home)}}); err != nil {
			t.Fatal(err)
		}
		var got strings.Builder
		if err := compare(&got, before, after); err != nil || got.String() != want {
			t.Errorf("%s: got %q, %v; want %q", home, got.String(), err, want)
		}
	}
}
