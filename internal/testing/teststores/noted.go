package teststores

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/core/driver"
)

// Notes names an environment variable that holds a directory. The driver logs each
// thread's operations in that directory, with timestamps from the thread's host.
const Notes = "HOSTS_TEST_NOTES"

// Noting wraps a driver so that it logs its operations if the environment variable [Notes]
// is set.
func Noting(d driver.Driver) driver.Driver {
	if dir := os.Getenv(Notes); dir != "" {
		return noted{d, d.(driver.Provisioner), dir}
	}
	return d
}

type noted struct {
	driver.Driver
	driver.Provisioner
	dir string
}

func (n noted) Info() driver.Info {
	info := n.Driver.Info()
	info.Session = (*notedSession)(nil)
	return info
}

func (n noted) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	store, err := n.Driver.Open(ctx, setup)
	return notedStore{store, n.dir}, err
}

type notedStore struct {
	driver.Store
	dir string
}

func (s notedStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	file, err := os.OpenFile(filepath.Join(s.dir, strconv.Itoa(thread)), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	session, err := s.Store.Session(ctx, thread)
	return &notedSession{session, file}, err
}

type notedSession struct {
	driver.Session
	file *os.File // stays open until the process exits
}

func (s *notedSession) note(op string, key, value []byte) error {
	now := Monotonic()
	_, err := fmt.Fprintf(s.file, "%s %s %x %d\n", op, key, value, now)
	return err
}

func (s *notedSession) Create(ctx context.Context, key, value []byte) error {
	return cmp.Or(s.note("create", key, value), s.Session.Create(ctx, key, value))
}

func (s *notedSession) Set(ctx context.Context, key, value []byte) error {
	return cmp.Or(s.note("set", key, value), s.Session.Set(ctx, key, value))
}

// Monotonic reads CLOCK_MONOTONIC as this host's processes see it.
func Monotonic() time.Duration {
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &now) // it cannot fail
	return time.Duration(now.Nano())
}
