package main

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io/fs"
	"reflect"
	"strings"
	"testing"
)

func TestVersions(t *testing.T) {
	for text, want := range map[string]string{
		"v1.2.3":                             "1.2.3",
		"v1.2.3+dirty":                       "1.2.3+dirty",
		"v1.2.3-rc.1":                        "1.2.3rc1",
		"v0.0.0-20260102030405-0123456789ab": "0.0.0.dev20260102030405+g0123456789ab",
		"v1.2.4-0.20260102030405-0123456789ab+dirty": "1.2.4.dev20260102030405+g0123456789ab.dirty",
		"(devel)":     "",
		"v1.2.3-beta": "",
	} {
		if got, err := parseVersion(text); got.pip != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q (%v), want %q", text, got.pip, err, want)
		}
	}
}

func TestPack(t *testing.T) {
	binaries := []binary{{platforms[0], []byte("linux")}, {platforms[3], []byte("mac")}}
	v := version{"1.2.3", "1.2.3"}
	files, err := pack(binaries, v, []byte("license"))
	if again, _ := pack(binaries, v, []byte("license")); err != nil || !reflect.DeepEqual(files, again) {
		t.Fatalf("two builds differ, or: %v", err)
	}
	var names []string
	for _, f := range files {
		names = append(names, f.name)
	}
	want := "picklock-linux-amd64 picklock-1.2.3-py3-none-manylinux_2_17_x86_64.musllinux_1_1_x86_64.whl " +
		"picklock-darwin-arm64 picklock-1.2.3-py3-none-macosx_12_0_arm64.whl picklock-1.2.3.tgz SHA256SUMS"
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
}

func TestChoose(t *testing.T) {
	if chosen, err := choose("darwin/arm64,darwin/arm64"); err != nil || len(chosen) != 1 {
		t.Errorf("got %v, %v", chosen, err)
	}
	if _, err := choose("windows/amd64"); err == nil {
		t.Error("an unknown target is accepted")
	}
}
