package locktest

import (
	"os"
	"path/filepath"

	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
)

// RecordFile names the file with the passing cases of an open package. It need not exist.
func (p *Package) RecordFile() string {
	if p.worker != nil {
		return passing.FileBeside(p.Name)
	}
	here, _ := os.Getwd() // without it, the path stays absolute
	if relative, err := filepath.Rel(here, p.folder); err == nil {
		return passing.FileOfPackage(relative)
	}
	return passing.FileOfPackage(p.folder)
}
