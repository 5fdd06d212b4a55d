package locktest

import (
	"bytes"
	"context"
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// sumSources lists the packages that the tests in a folder are built from, with a checksum of each file. It names no
// directory, so all checkouts of the same code give the same text.
func sumSources(ctx context.Context, folder, tags string) ([]byte, error) {
	list := exec.CommandContext(ctx, "go", "list", "-deps", "-test", tags,
		"-json=Dir,ImportPath,Standard,Module,GoFiles,CgoFiles,CFiles,CXXFiles,HFiles,SFiles,SysoFiles,EmbedFiles")
	list.Dir = folder
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	var sums []byte
	for stream := json.NewDecoder(bytes.NewReader(out)); stream.More(); {
		var p struct {
			Dir, ImportPath                                                            string
			Standard                                                                   bool
			Module                                                                     struct{ GoVersion string }
			GoFiles, CgoFiles, CFiles, CXXFiles, HFiles, SFiles, SysoFiles, EmbedFiles []string
		}
		if err := stream.Decode(&p); err != nil {
			return nil, err
		}
		if p.Standard || strings.HasSuffix(p.ImportPath, ".test") { // the latter is generated from the others
			continue
		}
		sums = fmt.Appendln(sums, p.ImportPath, p.Module.GoVersion)
		for _, name := range slices.Concat(
			p.GoFiles, p.CgoFiles, p.CFiles, p.CXXFiles, p.HFiles, p.SFiles, p.SysoFiles, p.EmbedFiles) {
			text, err := os.ReadFile(filepath.Join(p.Dir, name))
			if err != nil {
				return nil, err
			}
			sums = fmt.Appendf(sums, "%s %x\n", name, sha256.Sum256(text))
		}
	}
	return sums, nil
}

// buildAndIdentify makes Program and Build. The binary holds the paths of its checkout, so Build describes what it was
// made from instead. Where that cannot be known, Build is the binary.
func (p *Package) buildAndIdentify(ctx context.Context, build testbuild.Build, flags string, messages io.Writer) error {
	sources := make(chan []byte, 1)
	go func() {
		sums, _ := sumSources(ctx, p.folder, build.Tags(ctx))
		sources <- sums
	}()
	err := p.build(ctx, build, messages)
	identity := <-sources
	if err != nil {
		return err
	}
	info, err := buildinfo.ReadFile(p.Program)
	if p.Build = p.Program; err != nil || identity == nil || strings.Contains(flags, "-overlay") {
		return nil
	}
	identity = fmt.Appendln(identity, info.GoVersion, info.Settings, flags)
	if p.Clocks { // this program has instrumented it
		self, _ := os.Executable()
		identity = fmt.Appendln(identity, testbuild.Instrumented, campaign.BuildOf("", self).Sum)
	}
	p.Build = filepath.Join(p.temporary, "build")
	return os.WriteFile(p.Build, identity, 0o600)
}
