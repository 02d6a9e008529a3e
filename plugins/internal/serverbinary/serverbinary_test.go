package serverbinary

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestDescribe(t *testing.T) {
	const shell = "#!/bin/sh\n"
	for name, c := range map[string]struct {
		program, version string
		missing          bool
	}{
		"Java 17":           {program: shell + `echo 'openjdk full version "17.0.15+6-Debian-1"' >&2`, version: "17.0.15"},
		"Java 8":            {program: shell + `echo 'openjdk full version "1.8.0_452-b09"' >&2`, version: "1.8.0_452"},
		"Java 21":           {program: shell + `echo 'openjdk full version "21+35-Ubuntu-22.04"' >&2`, version: "21"},
		"Redis":             {program: shell + `echo Redis server v=7.0.15 sha=00000000:0 malloc=jemalloc-5.3.0`, version: "7.0.15"},
		"release candidate": {program: shell + `echo etcd Version: 3.7.0-rc.1`, version: "3.7.0-rc.1"},
		"unknown flag":      {program: shell + `echo usage: -l 127.0.0.1; exit 2`},
		"old C library":     {program: shell + `echo "libc.so.6: version 'GLIBC_2.34' not found"; exit 1`, missing: true},
		"other platform":    {program: "no executable", missing: true},
	} {
		path := filepath.Join(t.TempDir(), "server")
		err := os.WriteFile(path, []byte(c.program), 0o700)
		if err != nil {
			t.Fatal(err)
		}
		got := Describe(t.Context(), "server", "--version", path, nil)
		if got.Version != c.version || (got.Missing != "") != c.missing {
			t.Errorf("%s: %+v", name, got)
		}
	}
	if got := Describe(t.Context(), "server", "--version", "", errors.New("install it")); got.Missing != "install it" {
		t.Errorf("not found: %+v", got)
	}
}
