package engine

import (
	"fmt"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// fdAlarm wakes a thread at a precise time, using a timerfd. In an idle process Go's timers
// fire up to a millisecond late, because the network poller waits in whole milliseconds. A
// timerfd wakes the poller within tens of microseconds and uses no CPU meanwhile.
type fdAlarm struct {
	file   *os.File
	waiter syscall.RawConn
	zero   int64 // the run start on CLOCK_MONOTONIC
	spec   unix.ItimerSpec
	armed  bool
	rung   func(fd uintptr) bool // the method value a.ring, stored once to avoid allocations
}

func newSystemAlarm() (alarm, error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("create a timer: %w: raise the limit of open files (ulimit -n)", err)
	}
	a := &fdAlarm{file: os.NewFile(uintptr(fd), "timer")}
	a.rung = a.ring
	if a.waiter, err = a.file.SyscallConn(); err != nil {
		return nil, fmt.Errorf("create a timer: %w", err)
	}
	return a, nil
}

func (a *fdAlarm) begin(zero time.Time) {
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &now) // cannot fail for this clock
	a.zero = now.Nano() - int64(time.Since(zero))
}

// sleepUntil returns at the given time, or when the alarm is closed.
func (a *fdAlarm) sleepUntil(at time.Duration) {
	a.spec.Value = unix.NsecToTimespec(a.zero + int64(at))
	a.armed = false
	_ = a.waiter.Read(a.rung)
}

// ring is the callback of RawConn.Read. Its first call arms the timer, after the runtime
// has cleared earlier readiness and before it starts to wait. Its second call means that
// the timer has fired.
func (a *fdAlarm) ring(fd uintptr) bool {
	if a.armed {
		return true
	}
	a.armed = true
	_ = unix.TimerfdSettime(int(fd), unix.TFD_TIMER_ABSTIME, &a.spec, nil) // cannot fail for a valid timer and time
	return false
}

func (a *fdAlarm) wake() {
	_ = a.waiter.Control(func(fd uintptr) { // fails only if the alarm is closed
		_ = unix.TimerfdSettime(int(fd), 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(1)}, nil)
	})
}

func (a *fdAlarm) close() { a.file.Close() }
