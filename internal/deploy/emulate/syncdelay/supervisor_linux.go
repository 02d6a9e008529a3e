package syncdelay

import (
	"errors"
	"net"
	"net/rpc"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// handOver is about the time that a sync needs to reach the supervisor and to return from it. It is
// deducted from the wait.
const handOver = 40 * time.Microsecond

// supervisor is the state of the supervisor process.
type supervisor struct {
	delay    atomic.Pointer[Delay]
	typical  time.Duration
	reserved uint32
	opening  sync.Mutex // held while a reserved descriptor is chosen

	mu     sync.Mutex
	totals Counters
}

// supervise serves launchers and the controlling process, until the latter closes its pipe.
func supervise(typical string) (err error) {
	runtime.GOMAXPROCS(32) // a thread that wakes up must never wait for the Go scheduler
	s := &supervisor{}
	s.delay.Store(&Delay{})
	if s.typical, err = time.ParseDuration(typical); err != nil {
		return err
	}
	if s.reserved, err = firstReserved(); err != nil {
		return err
	}
	launchers, err := net.ListenUnix("unix", &net.UnixAddr{Name: socketName})
	if err != nil {
		return err
	}
	go s.accept(launchers)
	server := rpc.NewServer()
	if err := server.RegisterName(service, s); err != nil {
		return err
	}
	server.ServeConn(pipes{os.Stdin, os.Stdout})
	return nil
}

// SetDelay implements [Supervisor.SetDelay].
func (s *supervisor) SetDelay(delay Delay, _ *bool) error {
	s.delay.Store(&delay)
	return nil
}

// Counters implements [Supervisor.Counters].
func (s *supervisor) Counters(_ bool, c *Counters) error {
	var used unix.Rusage
	err := unix.Getrusage(unix.RUSAGE_SELF, &used)
	s.mu.Lock()
	defer s.mu.Unlock()
	*c = s.totals
	c.CPU = time.Duration(used.Utime.Nano() + used.Stime.Nano())
	return err
}

func (s *supervisor) count(more Counters) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.totals.AddGrowth(Counters{}, more)
}

// accept serves the listener of each launcher. A launcher whose listener gets lost cannot sync.
func (s *supervisor) accept(launchers *net.UnixListener) {
	for {
		conn, err := launchers.AcceptUnix()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			if fd, err := receiveDescriptor(conn); err == nil {
				// Since Linux 6.6, this wakes the receiving thread on the sender's core.
				_ = unix.IoctlSetInt(fd, unix.SECCOMP_IOCTL_NOTIF_SET_FLAGS, unix.SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP)
				go (&listener{supervisor: s, fd: fd}).serve()
			}
		}()
	}
}

func receiveDescriptor(conn *net.UnixConn) (int, error) {
	control := make([]byte, unix.CmsgSpace(4))
	_, n, _, _, err := conn.ReadMsgUnix(make([]byte, 1), control)
	if err != nil {
		return 0, err
	}
	messages, err := unix.ParseSocketControlMessage(control[:n])
	if err != nil || len(messages) != 1 {
		return 0, errors.Join(err, unix.EBADMSG)
	}
	fds, err := unix.ParseUnixRights(&messages[0])
	if err != nil || len(fds) != 1 {
		return 0, errors.Join(err, unix.EBADMSG)
	}
	return fds[0], nil
}

// listener receives the system calls of one server and its descendants.
type listener struct {
	*supervisor
	fd        int
	volume    volume
	idle      atomic.Int32 // threads that wait for a call
	undelayed atomic.Int64 // counts the syncs that had no delay
}

// call is the kernel's struct seccomp_notif.
type call struct {
	id     uint64
	thread uint32
	_      uint32
	number int32
	_      [3]uint32
	args   [6]uint64
}

// reply is the kernel's struct seccomp_notif_resp.
type reply struct {
	id    uint64
	value int64
	errno int32 // negated
	flags uint32
}

// proceed lets the kernel execute the call.
var proceed = reply{flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}

func result(value int, err error) reply {
	if errno, failed := errors.AsType[syscall.Errno](err); failed {
		return reply{errno: -int32(errno)}
	}
	return reply{value: int64(value)}
}

func ioctl[T any](fd int, request uintptr, argument *T) error {
	for {
		switch _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), request, uintptr(unsafe.Pointer(argument))); errno {
		case 0:
			return nil
		case unix.EINTR:
		default:
			return errno
		}
	}
}

// maxIdle limits the waiting threads of a listener, because each call wakes them all.
const maxIdle = 3

// Without a delay, the supervisor executes and times one in timeEvery syncs. The number is a prime,
// so that the sample does not always hit the same one of a store's files.
const timeEvery = 31

// passes reports whether a call is a sync that needs neither a delay nor a measurement. The caller's
// own thread then executes it, which costs the least CPU time.
func (l *listener) passes(c *call) bool {
	isFileSync := c.number == unix.SYS_FSYNC || c.number == unix.SYS_FDATASYNC
	return *l.delay.Load() == Delay{} && isFileSync && l.undelayed.Add(1)%timeEvery != 1
}

// serve handles calls on a thread of its own. While it executes one, another thread is waiting, so
// that concurrent syncs overlap as they do on a real disk.
func (l *listener) serve() {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread() // keeps the thread for a later call
	wakeUpPromptly()
	for l.idle.Load() < maxIdle {
		var c call
		l.idle.Add(1)
		err := ioctl(l.fd, unix.SECCOMP_IOCTL_NOTIF_RECV, &c)
		began := now()
		last := l.idle.Add(-1) == 0
		if err != nil {
			if l.abandoned() {
				return
			}
			continue // the caller was killed
		}
		if l.passes(&c) {
			l.count(Counters{Syncs: 1})
			l.send(&c, proceed)
			if !last {
				return // one thread is enough
			}
			continue
		}
		if last {
			go l.serve()
		}
		l.send(&c, l.handle(&c, began))
	}
}

func (l *listener) send(c *call, r reply) {
	r.id = c.id
	_ = ioctl(l.fd, unix.SECCOMP_IOCTL_NOTIF_SEND, &r) // fails if the caller was killed
}

// abandoned reports whether all processes of the listener have exited.
func (l *listener) abandoned() bool {
	polled := []unix.PollFd{{Fd: int32(l.fd)}}
	_, err := unix.Poll(polled, 0)
	return err == nil && polled[0].Revents&unix.POLLHUP != 0
}

// handle returns the reply to a call once it is due.
func (l *listener) handle(c *call, began time.Duration) reply {
	pending := l.volume.begin(began, *l.delay.Load())
	var execute func(*call, *pendingSync) (reply, outcome)
	switch {
	case c.number == unix.SYS_OPENAT || isLegacyOpen(c.number):
		return l.open(c)
	case c.number == unix.SYS_IO_SETUP || c.number == unix.SYS_IO_URING_SETUP:
		l.count(Counters{Missed: 1})
		return proceed
	case c.number == unix.SYS_FSYNC || c.number == unix.SYS_FDATASYNC:
		execute = syncFile
	case c.number == unix.SYS_MSYNC || c.number == unix.SYS_SYNC || c.number == unix.SYS_SYNCFS:
		execute = func(*call, *pendingSync) (reply, outcome) { return proceed, leftToKernel }
	default:
		execute = writeFile
	}
	r, how := execute(c, &pending)
	switch how {
	case executed:
		synced := now()
		sleepUntil(pending.due - handOver)
		l.count(Counters{Syncs: 1, Timed: 1, Took: now() - began, Real: synced - began, Requested: pending.due - began})
	case leftToKernel:
		sleepUntil(pending.due - handOver - l.typical)
		l.count(Counters{Syncs: 1})
	case noSync:
	}
	return r
}

// wakeUpPromptly asks for exact timers and, since Linux 6.12, for the short time slice with which a
// thread preempts others. Neither is essential.
func wakeUpPromptly() {
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, 1, 0, 0, 0)
	if attr, err := unix.SchedGetAttr(0, 0); err == nil && attr.Policy == unix.SCHED_NORMAL {
		attr.Runtime = uint64(100 * time.Microsecond)
		_ = unix.SchedSetAttr(0, attr, 0)
	}
}

func now() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &t) // this clock always exists
	return time.Duration(t.Nano())
}

// sleepUntil uses a kernel timer, because Go's timers can be a millisecond late.
func sleepUntil(at time.Duration) {
	t := unix.NsecToTimespec(int64(at))
	for now() < at {
		_ = unix.ClockNanosleep(unix.CLOCK_MONOTONIC, unix.TIMER_ABSTIME, &t, nil) // may be interrupted
	}
}
