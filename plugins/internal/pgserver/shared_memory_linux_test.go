package pgserver

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func TestReleaseSegments(t *testing.T) {
	for name, c := range map[string]struct {
		listedBy int           // the process ID in the lock file; 0: there is no such file
		keyed    bool          // the segment's key is the data directory's inode number
		age      time.Duration // of the data directory
		size     int
		own      bool
	}{
		"listed":                    {listedBy: os.Getpid(), size: 56, own: true},
		"listed by another process": {listedBy: os.Getpid() + 1, size: 56},
		"not listed":                {keyed: true, age: time.Minute, size: 56, own: true},
		"another key":               {age: time.Minute, size: 56},
		"older than the directory":  {keyed: true, age: -time.Hour, size: 56},
		"of another program":        {keyed: true, age: time.Minute, size: 4096},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			var directory unix.Stat_t
			created := time.Now().Add(-c.age)
			check(errors.Join(os.Mkdir(Data, 0o700), unix.Stat(Data, &directory)))
			key := unix.IPC_PRIVATE
			if c.keyed {
				key = int(int32(directory.Ino))
			}
			id, err := unix.SysvShmGet(key, c.size, unix.IPC_CREAT|unix.IPC_EXCL|0o600)
			for errors.Is(err, unix.EEXIST) { // a leftover has this key, so the test takes another inode
				check(errors.Join(os.Rename(Data, fmt.Sprint(key)), os.Mkdir(Data, 0o700), unix.Stat(Data, &directory)))
				key = int(int32(directory.Ino))
				id, err = unix.SysvShmGet(key, c.size, unix.IPC_CREAT|unix.IPC_EXCL|0o600)
			}
			check(err)
			t.Cleanup(func() { _, _ = unix.SysvShmCtl(id, unix.IPC_RMID, nil) })
			check(errors.Join(os.WriteFile("postgres/PG_VERSION", nil, 0o600), os.Chtimes("postgres/PG_VERSION", created, created)))
			if c.listedBy != 0 {
				check(os.WriteFile("postgres/postmaster.pid", fmt.Appendf(nil, "%d\n\n\n\n\n\n 1 %d\nready\n", c.listedBy, id), 0o600))
			}
			check(releaseSegments(t.Context(), nil))
			_, err = unix.SysvShmCtl(id, unix.IPC_STAT, new(unix.SysvShmDesc))
			if removed := errors.Is(err, unix.EINVAL); removed != c.own {
				t.Errorf("removed: %v (%v)", removed, err)
			}
		})
	}
}
