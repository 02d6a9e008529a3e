//go:build endure

package disk

import (
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/testenv"
)

// others are filesystems of the kernel, with the rules that they follow in another way, by what
// is done, and what they leave then. ext4 and XFS never leave less than a disk of ours.
var others = map[string]map[string]string{
	"ext4": {
		"write t new, rename t a, fsync .":  "a=new", // it writes what replaces a file: auto_da_alloc
		"rename a b, append c new, fsync c": "b=old c=oldnew",
	},
	"xfs": {
		"rename a b, fdatasync b":            "b=old",
		"link a b, write b new, fdatasync a": "a=new b=new",
		"rename a b, append c new, fsync c":  "b=old c=oldnew",
	},
	"btrfs": {
		"rename a b, fdatasync b":            "b=old",
		"link a b, write b new, fdatasync a": "a=new b=new",
		"rename a b, write c new, fsync c":   "a=old c=new", // it has no log of all names
		"rename d/a e/a, fsync e":            "d/ d/a=old e/ e/a=old",
	},
}

// TestRealFilesystems holds the rules against filesystems of the kernel. Each lies in a file,
// through a loop device. A copy of that file is what a real disk would have had if the power had
// been lost at that moment.
func TestRealFilesystems(t *testing.T) {
	testenv.NeedRoot(t)
	for kind, differs := range others {
		t.Run(kind, func(t *testing.T) {
			if _, err := exec.LookPath("mkfs." + kind); err != nil {
				t.Skip(err)
			}
			cmd := self("DISK_TEST_MOUNTS")
			cmd.Args = append(cmd.Args, kind, t.TempDir())
			cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: unix.CLONE_NEWNS}
			said, err := cmd.Output()
			check(t, err)
			left := strings.Split(string(said), "\n")
			for i, r := range rules {
				want, other := differs[r.do]
				if !other {
					want = r.left
				}
				if !r.strict && left[i] != want {
					t.Errorf("%s: after %q %q is left, want %q", r.rule, r.do, left[i], want)
				}
			}
		})
	}
}
