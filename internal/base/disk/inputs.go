package disk

import (
	"io/fs"
	"os"
	"slices"
	"sync"
)

// inputs are the files that the running commands of this process read.
var inputs struct {
	sync.Mutex
	files []fs.FileInfo
}

// Protect keeps an input of the running command from being replaced, under any name, until release is called.
// [ReplaceFile] refuses it, and it is in the way of the results of package outdir.
func Protect(input fs.FileInfo) (release func()) {
	inputs.Lock()
	defer inputs.Unlock()
	inputs.files = append(inputs.files, input)
	return func() {
		inputs.Lock()
		defer inputs.Unlock()
		inputs.files = slices.DeleteFunc(inputs.files, func(other fs.FileInfo) bool { return other == input })
	}
}

// IsInput reports whether a regular file is protected. A terminal or a pipe can be both read and written.
func IsInput(path string) bool {
	file, err := os.Stat(path)
	if err != nil || !file.Mode().IsRegular() {
		return false
	}
	inputs.Lock()
	defer inputs.Unlock()
	return slices.ContainsFunc(inputs.files, func(input fs.FileInfo) bool { return os.SameFile(input, file) })
}

// InputError is the name of an output that would replace an input.
type InputError string

func (e InputError) Error() string {
	return string(e) + " is this command's input; write to another file"
}

// CheckNotInput returns an InputError if one of the outputs is protected.
func CheckNotInput(outputs ...string) error {
	i := slices.IndexFunc(outputs, IsInput)
	if i >= 0 {
		return InputError(outputs[i])
	}
	return nil
}
