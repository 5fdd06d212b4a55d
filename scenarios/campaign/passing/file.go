package passing

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/internal/base/textfile"
)

const extension = ".cases.yaml"

// FileOfPackage names the file with the records of all tests in the directory of a Go package.
func FileOfPackage(directory string) string { return filepath.Join(directory, "picklock"+extension) }

// FileBeside names the file with the records of a test in Python, Node or Java.
func FileBeside(test string) string { return strings.TrimSuffix(test, filepath.Ext(test)) + extension }

// ReadFile returns no records if the file does not exist.
func ReadFile(file string) (Records, error) {
	if _, err := os.Lstat(file); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	source, err := document.Read(file, "record")
	if err != nil {
		return nil, err
	}
	all, err := parse(file, source)
	if err != nil {
		return nil, fmt.Errorf("%s:%w; restore the file from version control, or delete it and record again", file, err)
	}
	return all, nil
}

func parse(file string, source []byte) (Records, error) {
	var d struct{ Passing Section }
	if err := document.Decode(source, &d, "a record"); err != nil {
		return nil, err
	} else if len(d.Passing) == 0 {
		return nil, errors.New("1:1: there is no record of passing cases")
	}
	return d.Passing.Records(file)
}

// WriteFile replaces a file by a text with records, unless that would be too large to read again.
func WriteFile(file, text string) error {
	if len(text) > textfile.MaxScenario {
		return fmt.Errorf("%s would exceed %d MiB: divide its locks among several tests or baselines", file,
			textfile.MaxScenario>>20)
	}
	return disk.UpdateText(file, text)
}
