package pgserver

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// memoryInData keeps a server's dynamic shared memory in its data directory. By default it is in /dev/shm,
// where a killed server leaves files that cannot be told from those of other servers.
const memoryInData = "dynamic_shared_memory_type=mmap"

// linkInputs creates a directory of input files for initdb, and returns its absolute path. It links to the installed files, but
// its sample configuration ends with memoryInData. Before version 16, that is the only way to configure the servers that initdb runs.
func (s Server) linkInputs(ctx context.Context) (string, error) {
	const sample = "postgresql.conf.sample"
	shown, err := s.tool(ctx, "initdb", "--show", "--pgdata", s.path(unfinished))
	if err != nil {
		return "", err
	}
	_, rest, found := strings.Cut(shown, "\nshare_path=")
	if !found {
		return "", fmt.Errorf("initdb --show printed no share_path: %s", shown)
	}
	installed, _, _ := strings.Cut(rest, "\n")
	entries, err := os.ReadDir(installed)
	if err != nil {
		return "", err
	}
	settings, err := os.ReadFile(filepath.Join(installed, sample))
	if err != nil {
		return "", err
	}
	inputs, err := filepath.Abs(s.path("initdb-inputs"))
	if err != nil {
		return "", err
	}
	err = errors.Join(os.RemoveAll(inputs), os.Mkdir(inputs, 0o700))
	if err != nil {
		return "", err
	}
	for _, entry := range entries {
		if entry.Name() == sample {
			continue
		}
		err = os.Symlink(filepath.Join(installed, entry.Name()), filepath.Join(inputs, entry.Name()))
		if err != nil {
			return "", err
		}
	}
	return inputs, os.WriteFile(filepath.Join(inputs, sample), fmt.Appendf(settings, "\n%s\n", memoryInData), 0o600)
}

// detachWithin is how long the children of a killed PostgreSQL server get to exit.
const detachWithin = 2 * time.Second

// largestSegment is an upper bound in bytes, because a server keeps only a header in its segment.
const largestSegment = 128

// releaseSegments removes the System V shared memory segments that killed servers leave behind, because
// a machine allows only a few thousand segments. It also covers the servers that initdb runs.
func releaseSegments(ctx context.Context, _ []string) error {
	return errors.Join(releaseListed(ctx, Data), releaseByKey(ctx, Data), releaseListed(ctx, unfinished), releaseByKey(ctx, unfinished))
}

// releaseListed removes the segment that the lock file of a data directory names.
func releaseListed(ctx context.Context, data string) error {
	content, err := os.ReadFile(filepath.Join(data, "postmaster.pid"))
	if errors.Is(err, fs.ErrNotExist) { // the server has shut down gracefully
		return nil
	} else if err != nil {
		return err
	}
	// The first line is the server's process ID, negative under initdb, and the seventh the segment's key and ID.
	lines := strings.Split(string(content), "\n")
	if len(lines) < 7 || len(strings.Fields(lines[6])) != 2 {
		return nil
	}
	id, err := strconv.Atoi(strings.Fields(lines[6])[1])
	if err != nil {
		return err
	}
	creator := strings.TrimPrefix(lines[0], "-")
	return release(ctx, id, func(segment *unix.SysvShmDesc) bool { return strconv.Itoa(int(segment.Cpid)) == creator })
}

// releaseByKey removes a segment that the lock file does not name, because its server was killed before it could list it, or because
// initdb has started another server since. A server's key is the inode number of its data directory, unless that key is
// taken. A segment that is older than the directory belongs to an earlier one with that number.
func releaseByKey(ctx context.Context, data string) error {
	var directory unix.Stat_t
	version, err := os.Stat(filepath.Join(data, "PG_VERSION")) // it is written once, before the first server starts
	if err == nil {
		err = unix.Stat(data, &directory)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	id, err := unix.SysvShmGet(int(int32(directory.Ino)), 0, unix.S_IRUSR)
	if errors.Is(err, unix.ENOENT) || errors.Is(err, unix.EACCES) { // there is none, or it is another user's
		return nil
	} else if err != nil {
		return err
	}
	return release(ctx, id, func(segment *unix.SysvShmDesc) bool {
		created := int64(segment.Ctime) //nolint:unconvert // it has 32 bits on some platforms
		return int(segment.Perm.Cuid) == os.Geteuid() && segment.Segsz <= largestSegment && created >= version.ModTime().Unix()
	})
}

// release removes a segment if it is the server's own. A segment that is still in use is not
// removed, because it prevents a second server from opening the same data.
func release(ctx context.Context, id int, isOwn func(*unix.SysvShmDesc) bool) error {
	ctx, cancel := context.WithTimeout(ctx, detachWithin)
	defer cancel()
	for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
		var segment unix.SysvShmDesc
		switch _, err := unix.SysvShmCtl(id, unix.IPC_STAT, &segment); {
		case errors.Is(err, unix.EINVAL), err == nil && !isOwn(&segment): // already removed
			return nil
		case err != nil:
			return err
		case segment.Nattch == 0:
			_, err = unix.SysvShmCtl(id, unix.IPC_RMID, nil)
			return err
		}
	}
	return nil
}
