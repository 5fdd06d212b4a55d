//go:build !linux || !(amd64 || arm64)

package confine

import (
	"errors"
	"os/exec"
)

// Available says why this system cannot confine a process.
func Available() error { return errors.New("that needs Linux on amd64 or arm64") }

// Start fails with the error of Available.
func Start(*exec.Cmd) (*Guard, error) { return nil, Available() }

// Self fails with the error of Available.
func Self() (*Guard, error) { return nil, Available() }
