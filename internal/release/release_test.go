package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"io/fs"
	"net/mail"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestVersions(t *testing.T) {
	for text, want := range map[string]string{
		"v1.2.3":                             "1.2.3",
		"v1.2.3+dirty":                       "1.2.3+dirty",
		"v1.2.3-rc.1":                        "1.2.3rc1",
		"v0.0.0-20260102030405-0123456789ab": "0.0.0.dev20260102030405+g0123456789ab",
		"v1.2.4-0.20260102030405-0123456789ab+dirty": "1.2.4.dev20260102030405+g0123456789ab.dirty",
		"v1.2.3-rc.1.0.20260102030405-0123456789ab":  "1.2.3rc1.post0.dev20260102030405+g0123456789ab",
		"(devel)":     "",
		"v1.2.3-beta": "",
	} {
		if got, err := parseVersion(text); got.pip != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q (%v), want %q", text, got.pip, err, want)
		}
	}
}

var legal = []file{{"LICENSE", 0o644, []byte("ours")}, {noticesFile, 0o644, []byte("theirs")}}

func packed(t *testing.T) []file {
	t.Helper()
	info := &debug.BuildInfo{GoVersion: "go1.27.5"}
	binaries := []binary{{platforms[0], []byte("linux"), info}, {platforms[3], []byte("mac"), info}}
	files, err := pack(binaries, version{"1.2.3", "1.2.3"}, legal)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestPack(t *testing.T) {
	files := packed(t)
	if !reflect.DeepEqual(files, packed(t)) {
		t.Fatal("two builds differ")
	}
	var names []string
	for _, f := range files {
		names = append(names, f.name)
	}
	want := "picklock-linux-amd64 picklock-1.2.3-py3-none-manylinux_2_17_x86_64.musllinux_1_1_x86_64.whl " +
		"picklock-darwin-arm64 picklock-1.2.3-py3-none-macosx_13_0_arm64.whl picklock-1.2.3.tgz LICENSE " +
		"THIRD_PARTY_NOTICES.txt SHA256SUMS"
	if got := strings.Join(names, " "); got != want {
		t.Fatalf("got %s, want %s", got, want)
	}
	wheel, err := zip.NewReader(bytes.NewReader(files[3].data), int64(len(files[3].data)))
	if err != nil {
		t.Fatal(err)
	}
	const script = "picklock-1.2.3.data/scripts/picklock"
	record, _ := fs.ReadFile(wheel, "picklock-1.2.3.dist-info/RECORD")
	sum := sha256.Sum256([]byte("mac"))
	line := fmt.Sprintf("%s,sha256=%s,3\n", script, base64.RawURLEncoding.EncodeToString(sum[:]))
	if !bytes.HasPrefix(record, []byte(line)) || bytes.Count(record, []byte("\n")) != len(wheel.File) {
		t.Errorf("the wheel's RECORD is:\n%s", record)
	}
	if info, err := fs.Stat(wheel, script); err != nil || info.Mode()&0o111 == 0 {
		t.Errorf("the binary is missing or not executable: %v", err)
	}
	for _, name := range []string{"picklock/__init__.py", "picklock/py.typed"} {
		if _, err := fs.Stat(wheel, name); err != nil {
			t.Error(err)
		}
	}
}

func TestChoose(t *testing.T) {
	if chosen, err := choose("darwin/arm64,darwin/arm64"); err != nil || len(chosen) != 1 {
		t.Errorf("got %v, %v", chosen, err)
	}
	if _, err := choose("windows/amd64"); err == nil {
		t.Error("an unknown target is accepted")
	}
}

func TestWheelFitsPyPI(t *testing.T) {
	data := packed(t)[1].data
	wheel, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	end := int64(0)
	for _, m := range wheel.File {
		const dataDescriptor, headerSize = 0x8, 30
		start, err := m.DataOffset()
		if m.Flags&dataDescriptor != 0 || err != nil || start != end+headerSize+int64(len(m.Name)) {
			t.Errorf("%s has a data descriptor or follows unlisted bytes (%v)", m.Name, err)
		}
		end = start + int64(m.CompressedSize64)
		if _, err := fs.ReadFile(wheel, m.Name); err != nil || !m.Modified.Equal(packedAt) {
			t.Errorf("%s of %v: %v", m.Name, m.Modified, err)
		}
	}
	const info = "picklock-1.2.3.dist-info/"
	text, _ := fs.ReadFile(wheel, info+"METADATA")
	metadata, err := mail.ReadMessage(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if body, _ := io.ReadAll(metadata.Body); len(body) == 0 || metadata.Header.Get("Description-Content-Type") == "" {
		t.Errorf("there is no description with a type in:\n%s", text)
	}
	for _, f := range legal {
		got, _ := fs.ReadFile(wheel, info+"licenses/"+f.name)
		if !bytes.Equal(got, f.data) || !slices.Contains(metadata.Header["License-File"], f.name) {
			t.Errorf("%s is missing or not declared", f.name)
		}
	}
}

func TestNPMPackageHasTheNotices(t *testing.T) {
	unzipped, err := gzip.NewReader(bytes.NewReader(packed(t)[4].data))
	if err != nil {
		t.Fatal(err)
	}
	members, archive := map[string][]byte{}, tar.NewReader(unzipped)
	for header, err := archive.Next(); err == nil; header, err = archive.Next() {
		members[header.Name], _ = io.ReadAll(archive)
	}
	for _, f := range append([]file{{name: "picklock.d.ts", data: nodeTypes}}, legal...) {
		if !bytes.Equal(members["package/"+f.name], f.data) {
			t.Errorf("%s is missing", f.name)
		}
	}
}

func TestMacOSTagFollowsGo(t *testing.T) {
	for toolchain, want := range map[string]string{
		"go1.27.5": "macosx_13_0_arm64", "go1.27rc1 X:jsonv2": "macosx_13_0_arm64", "go1.99.0": "",
	} {
		tags, err := binary{platform: platforms[3], info: &debug.BuildInfo{GoVersion: toolchain}}.wheelTags()
		if strings.Join(tags, ".") != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q (%v), want %q", toolchain, tags, err, want)
		}
	}
}

func TestNotices(t *testing.T) {
	module := fstest.MapFS{}
	kept := []string{"LICENSE.md", "LICENSE-SIL", "NOTICE", "copied/COPYING", "licenses/ftl.txt"}
	for _, path := range append([]string{"license.go", "testdata/LICENSE", "README.md"}, kept...) {
		module[path] = &fstest.MapFile{Data: []byte("terms of " + path + "\n")}
	}
	text, err := notices([]component{{"example.com/a v1.0.0", module}})
	if err != nil {
		t.Fatal(err)
	}
	for path := range module {
		if has := bytes.Contains(text, []byte("terms of "+path+"\n")); has != slices.Contains(kept, path) {
			t.Errorf("%s is included: %v", path, has)
		}
	}
	if _, err := notices([]component{{"example.com/b v1.0.0", fstest.MapFS{"b.go": {}}}}); err == nil {
		t.Error("a module without a license is accepted")
	}
}
