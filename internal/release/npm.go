package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	_ "embed"
	"encoding/json"
	"errors"
)

//go:embed picklock.cjs
var launcher []byte

//go:embed picklock.d.ts
var nodeTypes []byte

// npmPackage holds all binaries, so installing it runs no script and downloads nothing else.
func npmPackage(binaries []binary, v version, legal []file) (file, error) {
	manifest, err := json.MarshalIndent(map[string]any{
		"name": "picklock", "version": v.npm, "description": summary, "license": "Apache-2.0",
		"bin": map[string]string{"picklock": "picklock.cjs"}, "engines": map[string]string{"node": ">=26"},
		"types": "picklock.d.ts",
	}, "", "  ")
	if err != nil {
		return file{}, err
	}
	members := append([]file{
		{"package.json", 0o644, manifest},
		{"README.md", 0o644, description},
		{"picklock.cjs", 0o755, launcher},
		{"picklock.d.ts", 0o644, nodeTypes},
	}, legal...)
	for _, b := range binaries {
		members = append(members, file{b.node + "/picklock", 0o755, b.data})
	}
	var packed bytes.Buffer
	compressed := gzip.NewWriter(&packed)
	archive := tar.NewWriter(compressed)
	for _, m := range members {
		header := &tar.Header{Name: "package/" + m.name, Mode: int64(m.mode), Size: int64(len(m.data)), ModTime: packedAt}
		if err = archive.WriteHeader(header); err == nil {
			_, err = archive.Write(m.data)
		}
		if err != nil {
			return file{}, err
		}
	}
	err = errors.Join(archive.Close(), compressed.Close())
	return file{"picklock-" + v.npm + ".tgz", 0o644, packed.Bytes()}, err
}
