package prereq_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

func TestFileNames(t *testing.T) {
	for uname, want := range map[[2]string]string{
		{"Linux", "x86_64"}:  "linux-amd64",
		{"Linux", "aarch64"}: "linux-arm64",
		{"Linux", "riscv64"}: "linux-riscv64",
		{"Darwin", "arm64"}:  "darwin-arm64",
	} {
		target := prereq.PlatformFromUname(uname[0], uname[1])
		if target != want {
			t.Errorf("%v is %s, want %s", uname, target, want)
		}
		if target == prereq.LocalPlatform {
			want = ""
		}
		for _, store := range []string{"etcd", "my-new-store", "store-linux", "store-arm64", "linux-arm64"} {
			program, got := prereq.SplitPlatform(prereq.PlatformFileName(store, target))
			if program != store || got != want {
				t.Errorf("%s for %s splits into %q and %q", store, target, program, got)
			}
		}
	}
}

func TestMissingLibrary(t *testing.T) {
	for output, want := range map[string]string{
		"x: /lib64/libc.so.6: version `GLIBC_2.34' not found (required by x)":                "version `GLIBC_2.34' not found",
		"x: error while loading shared libraries: libz.so.1: cannot open shared object file": "error while loading shared libraries: libz.so.1",
		`start x: its dynamic loader "/lib/ld.so" is missing`:                                `its dynamic loader "/lib/ld.so" is missing`,
		"key not found": "",
	} {
		if got := prereq.MissingLibrary(output); got != want {
			t.Errorf("%s: got %q, want %q", output, got, want)
		}
	}
}
