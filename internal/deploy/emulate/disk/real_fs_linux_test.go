//go:build endure

package disk

import (
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// others lists, for each real filesystem, the rules under which it differs from the
// simulated disk. Each entry maps a rule's steps to the surviving files. ext4 and XFS
// never keep less data than the simulated disk.
var others = map[string]map[string]string{
	"ext4": {
		"write t new, rename t a, fsync .":  "a=new", // auto_da_alloc flushes a file that replaces another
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
		"rename a b, write c new, fsync c":   "a=old c=new", // btrfs has no global log of directory changes
		"rename d/a e/a, fsync e":            "d/ d/a=old e/ e/a=old",
	},
}

// TestRealFilesystems compares the rules with real filesystems, each on a loop device. A
// copy of the backing file is what a disk would hold after a power loss at that time.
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
				if left[i] != want {
					t.Errorf("%s: after %q %q is left, want %q", r.rule, r.do, left[i], want)
				}
			}
		})
	}
}
