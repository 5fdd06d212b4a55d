package main

import (
	"testing"
	"testing/fstest"
)

func TestPattern(t *testing.T) {
	const helpers = "package p; var deep = long.IsRelease; func (r row) seeds() { deep() }; func TestQuick() {}"
	for _, test := range [][2]string{
		{"func TestA() { run(long.ForRelease) }; func TestB() { long.ForChange(t) }", "^(TestA)$"},
		{"func TestA() { r.seeds() }; func FuzzB() { TestA() }", "^(TestA|FuzzB)$"},
		{"func TestMain() { deep() }", "."},
		{"func TestA() {}", ""},
		{"func {", ""},
	} {
		got, err := pattern(fstest.MapFS{
			"a_test.go": {Data: []byte("package p; " + test[0])}, "b_test.go": {Data: []byte(helpers)},
		})
		if got != test[1] || (err != nil) != (test[1] == "") {
			t.Errorf("%s: got %q, %v; want %q", test[0], got, err, test[1])
		}
	}
}
