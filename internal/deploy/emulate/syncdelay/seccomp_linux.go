package syncdelay

import (
	"runtime"

	"golang.org/x/sys/unix"
)

// A filter cannot see the flags of an open file. So files that are opened with O_SYNC or O_DSYNC
// get descriptors from a reserved range, and the filter passes on only the writes to those.
const (
	reservedCount = 128
	reservedEnd   = 1 << 16 // unless the limit on open files is lower
)

// firstReserved returns the lowest reserved descriptor. The supervisor and the launcher agree on it,
// because they inherit the same hard limit.
func firstReserved() (uint32, error) {
	var limit unix.Rlimit
	err := unix.Getrlimit(unix.RLIMIT_NOFILE, &limit)
	return uint32(max(min(limit.Max, reservedEnd), 2*reservedCount)) - reservedCount, err
}

// legacyOpen is the number of open(2), which only x86-64 has.
const legacyOpen = 2

func isLegacyOpen(number int32) bool { return runtime.GOARCH == "amd64" && number == legacyOpen }

// auditArch returns 0 for an architecture that the filter does not support.
func auditArch() uint32 {
	return map[string]uint32{"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64}[runtime.GOARCH]
}

// The offsets in the kernel's struct seccomp_data.
const (
	numberOffset = 0
	archOffset   = 4
	argsOffset   = 16
)

const syncWriteFlags = unix.RWF_DSYNC | unix.RWF_SYNC

type instructions []unix.SockFilter

func load(offset uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
}

// jump skips `yes` or `no` instructions, depending on a test against k.
func jump(test uint16, k uint32, yes, no int) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_JMP | test | unix.BPF_K, K: k, Jt: uint8(yes), Jf: uint8(no)}
}

// filter returns a program that passes every kind of sync to the supervisor.
func filter(reserved uint32) instructions {
	allow := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW}
	notify := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_USER_NOTIF}
	ifFlag := func(arg, flags uint32) instructions {
		return instructions{load(argsOffset + 8*arg), jump(unix.BPF_JSET, flags, 0, 1), notify}
	}
	ifReserved := instructions{load(argsOffset), jump(unix.BPF_JGE, reserved, 0, 2), jump(unix.BPF_JGE, reserved+reservedCount, 1, 0), notify}

	program := instructions{load(archOffset), jump(unix.BPF_JEQ, auditArch(), 1, 0), allow, load(numberOffset)}
	add := func(body instructions, numbers ...uint32) {
		for _, number := range numbers {
			program = append(program, jump(unix.BPF_JEQ, number, 0, len(body)+1)) // other system calls skip the body
			program = append(program, body...)
			program = append(program, allow)
		}
	}
	add(ifReserved, unix.SYS_WRITE, unix.SYS_WRITEV, unix.SYS_PWRITE64, unix.SYS_PWRITEV)
	add(append(ifFlag(5, syncWriteFlags), ifReserved...), unix.SYS_PWRITEV2)
	add(instructions{notify}, unix.SYS_FSYNC, unix.SYS_FDATASYNC, unix.SYS_SYNC, unix.SYS_SYNCFS, unix.SYS_IO_SETUP, unix.SYS_IO_URING_SETUP)
	add(ifFlag(2, unix.MS_SYNC), unix.SYS_MSYNC)
	add(ifFlag(2, unix.O_DSYNC), unix.SYS_OPENAT) // O_SYNC includes this flag
	// Only some architectures have open(2).
	if isLegacyOpen(legacyOpen) {
		add(ifFlag(1, unix.O_DSYNC), legacyOpen)
	}
	return append(program, allow)
}
