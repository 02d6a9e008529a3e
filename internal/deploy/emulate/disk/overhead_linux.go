package disk

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// cost measures the disk's overhead. A child process does the I/O, because this process
// could not serve the disk while blocked on its own request.
func (v *volume) cost(directory string) (c Cost, err error) {
	fd, err := unix.FcntlInt(uintptr(v.below), unix.F_DUPFD_CLOEXEC, 0) // closed by below.Close
	if err != nil {
		return c, err
	}
	below := os.NewFile(uintptr(fd), directory)
	defer below.Close()
	cmd := exec.Command("/proc/self/exe")
	cmd.Args = []string{ProcessName, directory, "/proc/self/fd/3"}
	cmd.ExtraFiles = []*os.File{below}
	cmd.Stderr = os.Stderr
	said, err := cmd.Output()
	if err == nil {
		_, err = fmt.Sscan(string(said), &c.Disk, &c.Folder)
	}
	if err != nil {
		return c, fmt.Errorf("measure disk overhead: %w", err)
	}
	return c, nil
}

const (
	costTries = 50
	costSize  = 512 // bytes
)

// compare writes to the directories in turn and prints the median latency of each.
func compare(dirs ...string) error {
	block := make([]byte, costSize)
	times := make([][]time.Duration, len(dirs))
	files := make([]*os.File, len(dirs))
	for i, directory := range dirs {
		f, err := os.Create(filepath.Join(directory, fmt.Sprintf(".cost-%d", i)))
		if err != nil {
			return err
		}
		defer os.Remove(f.Name())
		defer f.Close()
		files[i] = f
	}
	for range costTries {
		for i, f := range files {
			began := time.Now()
			_, err := f.Write(block)
			if err := errors.Join(err, f.Sync()); err != nil {
				return err
			}
			times[i] = append(times[i], time.Since(began))
		}
	}
	for i := range times {
		slices.Sort(times[i])
		fmt.Println(int64(times[i][costTries/2]))
	}
	return nil
}
