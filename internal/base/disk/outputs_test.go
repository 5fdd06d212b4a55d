package disk

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestOutputsUnderOtherNames(t *testing.T) {
	t.Chdir(t.TempDir())
	here, err := os.Getwd()
	err = errors.Join(err, os.MkdirAll("out/runs", 0o777), os.Symlink("out/runs", "link"),
		os.Symlink("out/new", "dangling"), os.WriteFile("old", nil, 0o600), os.Link("old", "same"))
	if err != nil {
		t.Fatal(err)
	}
	for pair, collides := range map[[2]string]bool{
		{"t", "./t"}: true, {"t", filepath.Join(here, "t")}: true, {"link/a/t", "out/runs/a/t"}: true,
		{"dangling", "out/new"}: true, {"link/../t", "out/t"}: true, {"old", "same"}: true,
		{"t", "u"}: false, {"link/../t", "t"}: false, {"", ""}: false, {os.DevNull, os.DevNull}: false,
	} {
		err = CheckApart(Output{"--a", pair[0]}, Output{"--b", pair[1]})
		if (err != nil) != collides {
			t.Errorf("%q: got %v", pair, err)
		}
	}
	for name, collides := range map[string]bool{
		"out/new": true, "dangling": true, "link/seed-1": true, "out/runs/seed-1/a/b": true,
		"new": false, "out/newer": false, "out/runs/junit.xml": false, "": false,
	} {
		err = CheckOutside("./out", []string{"new", "*/seed-*"}, Output{"--a", name})
		if (err != nil) != collides {
			t.Errorf("%q: got %v", name, err)
		}
	}
}
