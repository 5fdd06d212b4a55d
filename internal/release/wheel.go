package main

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"
	"time"
)

// packedAt dates the members of archives, so that a build can be repeated.
var packedAt = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// wheel holds the binary as a script, which pip puts beside the environment's python.
func wheel(b binary, v version, license []byte) (file, error) {
	name := "picklock-" + v.pip
	info := name + ".dist-info/"
	tags := "Wheel-Version: 1.0\nGenerator: picklock\nRoot-Is-Purelib: false\n"
	for _, platform := range b.wheel {
		tags += "Tag: py3-none-" + platform + "\n"
	}
	members := []file{
		{name + ".data/scripts/picklock", 0o755, b.data},
		{info + "METADATA", 0o644, fmt.Appendf(nil, "Metadata-Version: 2.4\nName: picklock\nVersion: %s\nSummary: %s\n"+
			"License-Expression: Apache-2.0\nLicense-File: LICENSE\nRequires-Python: >=3.10\n", v.pip, summary)},
		{info + "WHEEL", 0o644, []byte(tags)},
		{info + "licenses/LICENSE", 0o644, license},
	}
	var record []byte
	for _, m := range members {
		sum := sha256.Sum256(m.data)
		record = fmt.Appendf(record, "%s,sha256=%s,%d\n", m.name, base64.RawURLEncoding.EncodeToString(sum[:]), len(m.data))
	}
	members = append(members, file{info + "RECORD", 0o644, append(record, info+"RECORD,,\n"...)})

	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for _, m := range members {
		header := &zip.FileHeader{Name: m.name, Method: zip.Deflate, Modified: packedAt}
		header.SetMode(m.mode)
		w, err := archive.CreateHeader(header)
		if err == nil {
			_, err = w.Write(m.data)
		}
		if err != nil {
			return file{}, err
		}
	}
	err := archive.Close()
	return file{name + "-py3-none-" + strings.Join(b.wheel, ".") + ".whl", 0o644, packed.Bytes()}, err
}
