package pgserver

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// detachWithin is how long the children of a killed PostgreSQL server get to exit.
const detachWithin = 2 * time.Second

// releaseSegments also covers the server that initdb runs.
func releaseSegments(ctx context.Context, _ []string) error {
	return errors.Join(releaseSegment(ctx, Data), releaseSegment(ctx, unfinished))
}

// releaseSegment removes the System V shared memory segment that a killed PostgreSQL
// server leaves behind, because a machine allows only a few thousand segments. A segment
// that is still in use is not removed, because it prevents a second server from opening
// the same data.
func releaseSegment(ctx context.Context, data string) error {
	content, err := os.ReadFile(filepath.Join(data, "postmaster.pid"))
	if errors.Is(err, fs.ErrNotExist) { // the server has shut down gracefully
		return nil
	} else if err != nil {
		return err
	}
	// The first line is the server's process ID, negative under initdb, and the seventh the segment's key and ID.
	lines := strings.Split(string(content), "\n")
	if len(lines) < 7 || len(strings.Fields(lines[6])) != 2 { // there is no segment yet
		return nil
	}
	id, err := strconv.Atoi(strings.Fields(lines[6])[1])
	if err != nil {
		return err
	}
	creator := strings.TrimPrefix(lines[0], "-")
	ctx, cancel := context.WithTimeout(ctx, detachWithin)
	defer cancel()
	for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
		var segment unix.SysvShmDesc
		switch _, err := unix.SysvShmCtl(id, unix.IPC_STAT, &segment); {
		case errors.Is(err, unix.EINVAL), err == nil && strconv.Itoa(int(segment.Cpid)) != creator: // already removed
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
