package syncdelay

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// This file executes system calls on behalf of a server.

// outcome says what became of a call.
type outcome int

const (
	executed     outcome = iota
	leftToKernel         // a sync that the supervisor cannot execute
	noSync
)

// proc returns the path of an entry of the calling thread in /proc.
func (c *call) proc(entry string) string { return fmt.Sprintf("/proc/%d/%s", c.thread, entry) }

func (c *call) descriptor(fd int32) string { return c.proc(fmt.Sprint("fd/", fd)) }

// syncFile executes an fsync or fdatasync. These apply to the file, whichever descriptor names it.
func syncFile(c *call, pending *pendingSync) (reply, outcome) {
	path := c.descriptor(int32(c.args[0]))
	var stat unix.Stat_t
	switch err := unix.Stat(path, &stat); {
	case errors.Is(err, unix.ENOENT), err == nil && stat.Mode&unix.S_IFMT != unix.S_IFREG && stat.Mode&unix.S_IFMT != unix.S_IFDIR:
		return proceed, noSync
	case err != nil:
		return proceed, leftToKernel
	}
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return proceed, leftToKernel
	}
	defer unix.Close(fd)
	flush := unix.Fsync
	if c.number == unix.SYS_FDATASYNC {
		flush = unix.Fdatasync
	}
	pending.run(fd, syncKind{timestamps: c.number == unix.SYS_FSYNC}, func() { err = flush(fd) })
	return result(0, err), executed
}

// addDescriptor is the kernel's struct seccomp_notif_addfd.
type addDescriptor struct {
	id                            uint64
	flags, from, to, newFileFlags uint32
}

// open opens a file for synchronous writes, and gives it to the caller as a reserved descriptor.
func (l *listener) open(c *call) reply {
	dir, args := int32(unix.AT_FDCWD), c.args[:]
	if c.number == unix.SYS_OPENAT {
		dir, args = int32(args[0]), args[1:]
	}
	flags := int(args[1])
	if flags&unix.O_ACCMODE == unix.O_RDONLY {
		return proceed
	}
	l.opening.Lock()
	defer l.opening.Unlock()
	path, readable := c.readPath(dir, args[0])
	to, free := l.freeDescriptor(c)
	user, known := c.user()
	if !readable || !free || !known {
		l.count(Counters{Missed: 1})
		return proceed
	}
	var stat unix.Stat_t
	if unix.Stat(path, &stat) == nil && stat.Mode&unix.S_IFMT != unix.S_IFREG {
		return proceed
	}
	fd, err := user.open(path, flags|unix.O_CLOEXEC, uint32(args[2]))
	if errors.Is(err, errOtherUser) {
		l.count(Counters{Missed: 1})
		return proceed
	}
	if err != nil {
		return result(0, err)
	}
	defer unix.Close(fd)
	add := addDescriptor{id: c.id, flags: unix.SECCOMP_ADDFD_FLAG_SETFD, from: uint32(fd), to: to, newFileFlags: uint32(flags & unix.O_CLOEXEC)}
	return result(int(to), ioctl(l.fd, unix.SECCOMP_IOCTL_NOTIF_ADDFD, &add))
}

func (l *listener) freeDescriptor(c *call) (fd uint32, found bool) {
	for fd := l.reserved; fd < l.reserved+reservedCount; fd++ {
		if _, err := os.Lstat(c.descriptor(int32(fd))); errors.Is(err, os.ErrNotExist) {
			return fd, true
		}
	}
	return 0, false
}

// readPath reads a path from the caller's memory, and translates it for this process.
func (c *call) readPath(dir int32, address uint64) (path string, ok bool) {
	// A read stops before the first part that is not mapped, so the parts end at a page boundary.
	first := unix.PathMax - int(address%unix.PathMax)
	text := make([]byte, unix.PathMax)
	n := c.read(text, []unix.RemoteIovec{{Base: uintptr(address), Len: first}, {Base: uintptr(address) + uintptr(first), Len: len(text) - first}})
	name, _, ok := bytes.Cut(text[:n], []byte{0})
	switch path = string(name); {
	case strings.HasPrefix(path, "/"):
		return c.proc("root") + path, ok
	case dir == unix.AT_FDCWD:
		return c.proc("cwd/") + path, ok
	}
	return c.descriptor(dir) + "/" + path, ok
}

// read copies from the caller's memory, and returns the number of bytes that it could read.
func (c *call) read(into []byte, from []unix.RemoteIovec) int {
	if len(into) == 0 {
		return 0
	}
	local := []unix.Iovec{{Base: &into[0]}}
	local[0].SetLen(len(into))
	n, err := unix.ProcessVMReadv(int(c.thread), local, from, 0)
	if err != nil {
		return 0
	}
	return n
}

// The limits of a write that the supervisor executes itself.
const (
	maxParts = 1024
	maxBytes = 16 << 20
)

// writeFile executes a write if it is synchronous.
func writeFile(c *call, pending *pendingSync) (reply, outcome) {
	fd, err := c.borrow(int(int32(c.args[0])))
	if errors.Is(err, unix.EBADF) {
		return proceed, noSync
	} else if err != nil {
		return proceed, c.unborrowed()
	}
	defer unix.Close(fd)
	offset, flags := int64(c.args[3]), 0
	switch c.number {
	case unix.SYS_WRITE, unix.SYS_WRITEV:
		offset = -1 // the file's position
	case unix.SYS_PWRITEV2:
		flags = int(c.args[5])
	}
	opened, err := unix.FcntlInt(uintptr(fd), unix.F_GETFL, 0)
	if err != nil || opened&unix.O_DSYNC == 0 && flags&syncWriteFlags == 0 {
		return proceed, noSync
	}
	parts, size := c.parts()
	if size <= 0 || size > maxBytes {
		return proceed, leftToKernel
	}
	data, err := unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE) // aligned for O_DIRECT
	if err != nil {
		return proceed, leftToKernel
	}
	defer func() { _ = unix.Munmap(data) }()
	if c.read(data, parts) != size {
		return proceed, leftToKernel
	}
	r := result(unix.Pwritev2(fd, [][]byte{data}, offset, flags))
	pending.wrote(fd, opened&unix.O_SYNC == unix.O_SYNC || flags&unix.RWF_SYNC != 0)
	return r, executed
}

// unborrowed classifies a write to a descriptor that the supervisor may not use. A busy server can
// have sockets in the reserved range.
func (c *call) unborrowed() outcome {
	if info, err := os.Stat(c.descriptor(int32(c.args[0]))); err == nil && info.Mode().IsRegular() {
		return leftToKernel
	}
	return noSync
}

// borrow duplicates one of the caller's descriptors, which keeps its position and flags.
func (c *call) borrow(fd int) (int, error) {
	status, err := os.ReadFile(c.proc("status"))
	if err != nil {
		return 0, err
	}
	var pid int
	_, rest, _ := strings.Cut(string(status), "\nTgid:")
	if _, err := fmt.Sscan(rest, &pid); err != nil {
		return 0, err
	}
	process, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return 0, err
	}
	defer unix.Close(process)
	return unix.PidfdGetfd(process, fd, 0)
}

// parts returns where the data of a write is in the caller's memory. The size is 0 if that is unknown.
func (c *call) parts() (parts []unix.RemoteIovec, size int) {
	address, count := uintptr(c.args[1]), int(c.args[2])
	if c.number == unix.SYS_WRITE || c.number == unix.SYS_PWRITE64 {
		return []unix.RemoteIovec{{Base: address, Len: count}}, count
	}
	if count < 0 || count > maxParts {
		return nil, 0
	}
	const each = 16 // bytes of a struct iovec
	table := make([]byte, each*count)
	if c.read(table, []unix.RemoteIovec{{Base: address, Len: len(table)}}) != len(table) {
		return nil, 0
	}
	for ; len(table) > 0; table = table[each:] {
		length := int(min(binary.NativeEndian.Uint64(table[8:]), maxBytes+1))
		parts = append(parts, unix.RemoteIovec{Base: uintptr(binary.NativeEndian.Uint64(table)), Len: length})
		size += length
	}
	return parts, size
}
