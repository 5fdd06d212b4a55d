// Command release builds the files of a release: a static binary and a wheel for each platform, one npm package with
// all the binaries, the license notices, and checksums. Run it in the root of a git clone. The version is the one that
// Go derives from the commit or its tag.
//
//	go run ./internal/release [-out dist] [-platforms linux/amd64,...]
package main

import (
	"crypto/sha256"
	"debug/buildinfo"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
)

const summary = "Simulation and verification harness for distributed locks"

// description is what a registry shows.
//
//go:embed description.md
var description []byte

// platform is a target, with the names that Node and pip have for it.
type platform struct {
	os, arch, node string
	wheel          []string
}

func (p platform) String() string { return p.os + "/" + p.arch }

// A static binary needs no C library, so one wheel serves glibc and musl. The tag for macOS gets its version
// from wheelTags.
var platforms = []platform{
	{"linux", "amd64", "linux-x64", []string{"manylinux_2_17_x86_64", "musllinux_1_1_x86_64"}},
	{"linux", "arm64", "linux-arm64", []string{"manylinux_2_17_aarch64", "musllinux_1_1_aarch64"}},
	{"darwin", "amd64", "darwin-x64", []string{"macosx_%d_0_x86_64"}},
	{"darwin", "arm64", "darwin-arm64", []string{"macosx_%d_0_arm64"}},
}

// file is a release file or a member of an archive.
type file struct {
	name string
	mode os.FileMode
	data []byte
}

type binary struct {
	platform
	data []byte
	info *debug.BuildInfo
}

func main() {
	out := flag.String("out", "dist", "the `directory` to write to")
	only := flag.String("platforms", "", "the `targets`, such as linux/amd64,darwin/arm64 (default all)")
	flag.Parse()
	err := errors.New("it takes no arguments; see -help")
	if flag.NArg() == 0 {
		err = release(*out, *only)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

func release(out, only string) error {
	targets, err := choose(only)
	if err != nil {
		return err
	}
	license, err := os.ReadFile("LICENSE")
	if err != nil {
		return fmt.Errorf("run it in the root of the repository: %w", err)
	}
	var binaries []binary
	for _, p := range targets {
		b, err := build(p)
		if err != nil {
			return fmt.Errorf("%s: %w", p, err)
		}
		binaries = append(binaries, b)
	}
	v, err := parseVersion(binaries[0].info.Main.Version)
	if err != nil {
		return err
	}
	linked, err := components(binaries)
	if err != nil {
		return err
	}
	theirs, err := notices(linked)
	if err != nil {
		return err
	}
	files, err := pack(binaries, v, []file{{"LICENSE", 0o644, license}, {noticesFile, 0o644, theirs}})
	if err != nil {
		return err
	}
	if err := os.MkdirAll(out, 0o777); err != nil {
		return err
	}
	for _, f := range files {
		if err := os.WriteFile(filepath.Join(out, f.name), f.data, f.mode); err != nil {
			return err
		}
		fmt.Fprintln(os.Stdout, filepath.Join(out, f.name))
	}
	return nil
}

func choose(only string) (chosen []platform, err error) {
	if only == "" {
		return platforms, nil
	}
	for name := range strings.SplitSeq(only, ",") {
		i := slices.IndexFunc(platforms, func(p platform) bool { return p.String() == name })
		if i < 0 {
			return nil, fmt.Errorf("-platforms: there is no target %q: want some of %v", name, platforms)
		}
		if !slices.ContainsFunc(chosen, func(p platform) bool { return p.String() == name }) {
			chosen = append(chosen, platforms[i])
		}
	}
	return chosen, nil
}

func build(p platform) (binary, error) {
	scratch, err := os.MkdirTemp("", "picklock-release-")
	if err != nil {
		return binary{}, err
	}
	defer os.RemoveAll(scratch)
	program := filepath.Join(scratch, "picklock")
	command := exec.Command("go", "build", "-trimpath", "-buildvcs=true", "-ldflags=-s -w", "-o", program,
		"./cmd/picklock")
	command.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+p.os, "GOARCH="+p.arch)
	command.Stderr = os.Stderr
	if err := command.Run(); err != nil {
		return binary{}, fmt.Errorf("go build: %w", err)
	}
	info, err := buildinfo.ReadFile(program)
	if err != nil {
		return binary{}, err
	}
	data, err := os.ReadFile(program)
	return binary{p, data, info}, err
}

// pack makes all files of a release. The legal files go into each package, and beside the bare binaries. The same
// binaries give the same bytes.
func pack(binaries []binary, v version, legal []file) (files []file, err error) {
	for _, b := range binaries {
		w, err := wheel(b, v, legal)
		if err != nil {
			return nil, err
		}
		files = append(files, file{"picklock-" + b.os + "-" + b.arch, 0o755, b.data}, w)
	}
	tarball, err := npmPackage(binaries, v, legal)
	if err != nil {
		return nil, err
	}
	files = append(append(files, tarball), legal...)
	sums := file{name: "SHA256SUMS", mode: 0o644}
	for _, f := range files {
		sums.data = fmt.Appendf(sums.data, "%x  %s\n", sha256.Sum256(f.data), f.name)
	}
	return append(files, sums), nil
}
