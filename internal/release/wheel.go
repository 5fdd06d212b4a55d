package main

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	goversion "go/version"
	"hash/crc32"
	"strings"
	"time"
)

//go:embed python/picklock/__init__.py
var pythonTypes []byte

// packedAt dates the members of archives, so that a build can be repeated.
var packedAt = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// oldestMacOS is what the binaries of each Go release need.
var oldestMacOS = map[string]int{"go1.27": 13}

// wheelTags names the platforms on which pip may install the binary.
func (b binary) wheelTags() ([]string, error) {
	if b.os != "darwin" {
		return b.wheel, nil
	}
	toolchain, _, _ := strings.Cut(b.info.GoVersion, " ") // experiments may follow
	oldest, known := oldestMacOS[goversion.Lang(toolchain)]
	if !known {
		return nil, fmt.Errorf("the oldest macOS for %s is unknown; add it to oldestMacOS from Go's release notes", toolchain)
	}
	return []string{fmt.Sprintf(b.wheel[0], oldest)}, nil
}

// wheel holds the binary as a script, which pip puts beside the environment's python, and a package of types.
func wheel(b binary, v version, legal []file) (file, error) {
	platforms, err := b.wheelTags()
	if err != nil {
		return file{}, err
	}
	name := "picklock-" + v.pip
	info := name + ".dist-info/"
	tags := "Wheel-Version: 1.0\nGenerator: picklock\nRoot-Is-Purelib: false\n"
	for _, platform := range platforms {
		tags += "Tag: py3-none-" + platform + "\n"
	}
	members := []file{
		{name + ".data/scripts/picklock", 0o755, b.data},
		{"picklock/__init__.py", 0o644, pythonTypes},
		{"picklock/py.typed", 0o644, nil},
		{info + "WHEEL", 0o644, []byte(tags)},
	}
	metadata := fmt.Appendf(nil, "Metadata-Version: 2.4\nName: picklock\nVersion: %s\nSummary: %s\n"+
		"Requires-Python: >=3.15\nDescription-Content-Type: text/markdown\nLicense-Expression: Apache-2.0\n", v.pip, summary)
	for _, f := range legal {
		metadata = fmt.Appendf(metadata, "License-File: %s\n", f.name)
		members = append(members, file{info + "licenses/" + f.name, f.mode, f.data})
	}
	members = append(members, file{info + "METADATA", 0o644, fmt.Appendf(metadata, "\n%s", description)})
	var record []byte
	for _, m := range members {
		sum := sha256.Sum256(m.data)
		record = fmt.Appendf(record, "%s,sha256=%s,%d\n", m.name, base64.RawURLEncoding.EncodeToString(sum[:]), len(m.data))
	}
	members = append(members, file{info + "RECORD", 0o644, append(record, info+"RECORD,,\n"...)})

	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for _, m := range members {
		if err := addMember(archive, m); err != nil {
			return file{}, err
		}
	}
	err = archive.Close()
	return file{name + "-py3-none-" + strings.Join(platforms, ".") + ".whl", 0o644, packed.Bytes()}, err
}

// addMember states the sizes before the data. CreateHeader would append a data descriptor, which PyPI refuses.
func addMember(archive *zip.Writer, m file) error {
	var deflated bytes.Buffer
	compressor, _ := flate.NewWriter(&deflated, flate.DefaultCompression) // the level is valid
	_, err := compressor.Write(m.data)
	if err = errors.Join(err, compressor.Close()); err != nil {
		return err
	}
	const zipVersion = 20 // the first with deflate
	header := &zip.FileHeader{
		Name: m.name, Method: zip.Deflate, CreatorVersion: zipVersion, ReaderVersion: zipVersion,
		CRC32: crc32.ChecksumIEEE(m.data), CompressedSize64: uint64(deflated.Len()), UncompressedSize64: uint64(len(m.data)),
	}
	header.SetModTime(packedAt) //nolint:staticcheck // CreateRaw ignores Modified
	header.SetMode(m.mode)
	w, err := archive.CreateRaw(header)
	if err == nil {
		_, err = deflated.WriteTo(w)
	}
	return err
}
