//go:build !linux

package guest

import (
	"io"
	"os"
)

func quick(file *os.File) io.ReadWriter { return file }
