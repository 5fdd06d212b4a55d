package index

import (
	"fmt"
	"os"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/outdir"
)

// File is the name of the page in the directory that it lists.
const File = "index.html"

func kindOf(suffix string) outdir.Kind {
	file := "index" + suffix + ".html"
	return outdir.Kind{Name: "index" + suffix, Files: []string{file}, Recognize: outdir.ByMainFile(file, titleEnd)}
}

func freeKind(dir string) outdir.Kind {
	return kindOf(outdir.FreeSuffix(func(suffix string) error { return kindOf(suffix).Check(dir) }))
}

// Check returns an *outdir.ConflictError if another file has the name File.
func Check(dir string) error { return kindOf("").Check(dir) }

// Exists reports whether a directory has the page.
func Exists(dir string) bool {
	files, _ := freeKind(dir).Existing(dir) // a page that cannot be read is none
	return len(files) > 0
}

// Name is File, or the next free name if another file has that one.
func Name(dir string) string { return freeKind(dir).Files[0] }

// Write writes the page into the directory that it lists, under Name.
func Write(dir string) error {
	_, err := os.Stat(dir)
	var x *Index
	if err == nil {
		x, err = Scan(os.DirFS(dir))
	}
	if err == nil {
		kind := freeKind(dir)
		err = kind.WriteFiles(dir, disk.File{Name: kind.Files[0], Write: x.WriteHTML})
	}
	if err != nil {
		return fmt.Errorf("the index of %s: %w", dir, err)
	}
	return nil
}
