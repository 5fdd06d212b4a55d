//go:build !linux

package guest

import (
	"io"
	"os"

	"github.com/picklock-dev/picklock/internal/base/confine"
)

func quick(file *os.File, _ *confine.Guard) io.ReadWriter { return file }
