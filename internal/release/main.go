// Command release builds the files of a release: a static binary and a wheel for each platform, one npm package with
// all the binaries, and their checksums. Run it in the root of a git clone. The version is the one that Go derives from
// the commit or its tag.
//
//	go run ./internal/release [-out dist] [-platforms linux/amd64,...]
package main

import (
	"crypto/sha256"
	"debug/buildinfo"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const summary = "Simulation and verification harness for distributed locks"

// platform is a target, with the names that Node and pip have for it.
type platform struct {
	os, arch, node string
	wheel          []string
}

func (p platform) String() string { return p.os + "/" + p.arch }

// A static binary needs no C library, so one wheel serves glibc and musl. Go 1.26 needs macOS 12.
var platforms = []platform{
	{"linux", "amd64", "linux-x64", []string{"manylinux_2_17_x86_64", "musllinux_1_1_x86_64"}},
	{"linux", "arm64", "linux-arm64", []string{"manylinux_2_17_aarch64", "musllinux_1_1_aarch64"}},
	{"darwin", "amd64", "darwin-x64", []string{"macosx_12_0_x86_64"}},
	{"darwin", "arm64", "darwin-arm64", []string{"macosx_12_0_arm64"}},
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
	var v version
	for _, p := range targets {
		var data []byte
		if data, v, err = build(p); err != nil {
			return fmt.Errorf("%s: %w", p, err)
		}
		binaries = append(binaries, binary{p, data})
	}
	files, err := pack(binaries, v, license)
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

func build(p platform) ([]byte, version, error) {
	scratch, err := os.MkdirTemp("", "picklock-release-")
	if err != nil {
		return nil, version{}, err
	}
	defer os.RemoveAll(scratch)
	program := filepath.Join(scratch, "picklock")
	command := exec.Command("go", "build", "-trimpath", "-buildvcs=true", "-ldflags=-s -w", "-o", program,
		"./cmd/picklock")
	command.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+p.os, "GOARCH="+p.arch)
	command.Stderr = os.Stderr
	if err := command.Run(); err != nil {
		return nil, version{}, fmt.Errorf("go build: %w", err)
	}
	info, err := buildinfo.ReadFile(program)
	if err != nil {
		return nil, version{}, err
	}
	v, err := parseVersion(info.Main.Version)
	if err != nil {
		return nil, v, err
	}
	data, err := os.ReadFile(program)
	return data, v, err
}

// pack makes all files of a release. The same binaries give the same bytes.
func pack(binaries []binary, v version, license []byte) (files []file, err error) {
	for _, b := range binaries {
		w, err := wheel(b, v, license)
		if err != nil {
			return nil, err
		}
		files = append(files, file{"picklock-" + b.os + "-" + b.arch, 0o755, b.data}, w)
	}
	tarball, err := npmPackage(binaries, v, license)
	if err != nil {
		return nil, err
	}
	files = append(files, tarball)
	sums := file{name: "SHA256SUMS", mode: 0o644}
	for _, f := range files {
		sums.data = fmt.Appendf(sums.data, "%x  %s\n", sha256.Sum256(f.data), f.name)
	}
	return append(files, sums), nil
}
