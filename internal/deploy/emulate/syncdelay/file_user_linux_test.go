package syncdelay

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

func TestAFileIsOpenedAsTheServersUser(t *testing.T) {
	self, known := (&call{thread: uint32(os.Getpid())}).user()
	if !known || self.uid != os.Geteuid() || self.gid != os.Getegid() {
		t.Fatalf("this process has the IDs %+v", self)
	}
	dir, err := os.MkdirTemp("", "")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	private := filepath.Join(dir, "private")
	err = errors.Join(os.Chmod(dir, 0o777), os.WriteFile(private, nil, 0o660))
	if err != nil {
		t.Fatal(err)
	}
	other := fileUser{uid: self.uid + 1, gid: self.gid + 1}
	fd, err := other.open(filepath.Join(dir, "log"), unix.O_CREAT|unix.O_WRONLY, 0o600)
	if os.Geteuid() != 0 {
		if !errors.Is(err, errOtherUser) {
			t.Errorf("an ordinary user acted as another: %v", err)
		}
		return
	}
	var stat unix.Stat_t
	err = errors.Join(err, unix.Fstat(fd, &stat), unix.Close(fd))
	if err != nil || int(stat.Uid) != other.uid || int(stat.Gid) != other.gid {
		t.Errorf("the new file belongs to %d:%d: %v", stat.Uid, stat.Gid, err)
	}
	_, err = other.open(private, unix.O_WRONLY, 0)
	if !errors.Is(err, unix.EACCES) {
		t.Errorf("opened root's file for another user: %v", err)
	}
	err = os.WriteFile(private, nil, 0)
	if err != nil {
		t.Errorf("the supervisor has lost its own IDs: %v", err)
	}
}
