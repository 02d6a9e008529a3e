package pgserver

import (
	"errors"
	"fmt"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

func TestReleaseSegment(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Mkdir(Data, 0o700); err != nil {
		t.Fatal(err)
	}
	id, err := unix.SysvShmGet(unix.IPC_PRIVATE, 56, unix.IPC_CREAT|0o600)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = unix.SysvShmCtl(id, unix.IPC_RMID, nil) })
	for _, creator := range []int{os.Getpid() + 1, os.Getpid()} {
		if err := os.WriteFile("postgres/postmaster.pid", fmt.Appendf(nil, "%d\n\n\n\n\n\n 1 %d\nready\n", creator, id), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := releaseSegments(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		_, err := unix.SysvShmCtl(id, unix.IPC_STAT, new(unix.SysvShmDesc))
		if removed, own := errors.Is(err, unix.EINVAL), creator == os.Getpid(); removed != own {
			t.Errorf("created by the server: %v, removed: %v (%v)", own, removed, err)
		}
	}
}
