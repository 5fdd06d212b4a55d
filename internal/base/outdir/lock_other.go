//go:build !unix

package outdir

import "os"

func lockDirectory(string) (unlock func()) { return func() {} }

func tryLock(*os.File) lockState { return undecided }
