package network

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// shaper applies delay, loss and rate limits to shaped link directions, all on one thread.
// A packet socket on the sender's port copies each frame before the bridge drops it, and
// another socket delivers the frame when it is due. Hosts with no shaped outgoing link
// have no such socket and no overhead.
//
// Frames keep their virtio_net_hdr, so checksums and segmentation stay offloaded.
type shaper struct {
	ports []int // by host
	out   int   // socket for sending
	woken int   // eventfd that signals a configuration change

	mu     sync.Mutex
	taps   []*tap
	polled []unix.PollFd // the eventfd `woken`, then the taps' sockets; rebuilt whenever the taps change
	pipes  map[Way]*pipe

	frame, control []byte // read buffers
}

// pipe is the queue of a shaped link direction.
type pipe struct {
	direction Way
	port      *unix.SockaddrLinklayer
	shape     Shape
	free      time.Time // when the rate limit allows the next frame
	last      time.Time // due time of the last queued frame
	held      []held
	delivered Count
	underway  Count
}

type held struct {
	due   time.Time
	frame []byte // including its virtio_net_hdr
}

const (
	virtioHeader  = 10                     // size of a virtio_net_hdr
	header        = virtioHeader + 14      // adds the Ethernet header; like the bridge, the shaper counts only the payload
	maxFrame      = 68 << 10               // maximum size of a GSO frame
	maxHeld       = 32 << 20               // maximum queued bytes per direction
	maxQueueDelay = 100 * time.Millisecond // maximum queueing delay under a rate limit
	atOnce        = 64                     // frames to read before delivering those that are due
	socketRoom    = 16 << 20               // socket buffer size
)

func newShaper(ports []int) (s *shaper, err error) {
	s = &shaper{ports: ports, pipes: map[Way]*pipe{}, frame: make([]byte, maxFrame), control: make([]byte, 64)}
	if s.out, err = packetSocket(); err != nil {
		return nil, err
	}
	if s.woken, err = unix.Eventfd(0, unix.EFD_CLOEXEC|unix.EFD_NONBLOCK); err != nil {
		return nil, os.NewSyscallError("eventfd", err)
	}
	s.poll()
	go s.run()
	return s, nil
}

// take starts or updates the shaping of a link direction.
func (s *shaper) take(w Way, shape Shape) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.pipes[w]
	if p == nil {
		p = &pipe{direction: w, port: &unix.SockaddrLinklayer{Ifindex: s.ports[w.To]}}
		s.pipes[w] = p
	}
	p.shape = shape
	for _, t := range s.taps {
		if t.host != w.From {
			continue
		}
		if slices.Contains(t.pipes, p) {
			return nil
		}
		t.pipes = append(t.pipes, p)
		return t.choose()
	}
	t := &tap{host: w.From, pipes: []*pipe{p}}
	if err := t.open(s.ports[w.From]); err != nil {
		return err
	}
	s.taps = append(s.taps, t)
	s.poll()
	return nil
}

// leave stops shaping a link direction. Queued frames are dropped if `drop` is set, and
// otherwise sent immediately.
func (s *shaper) leave(w Way, drop bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.pipes[w]
	i := slices.IndexFunc(s.taps, func(t *tap) bool { return t.host == w.From })
	t := s.taps[i]
	s.drain(t)
	for _, h := range p.held {
		if !drop {
			s.send(p, h.frame)
		}
	}
	p.held, p.underway = nil, Count{}
	t.pipes = slices.DeleteFunc(t.pipes, func(other *pipe) bool { return other == p })
	if len(t.pipes) > 0 {
		return t.choose()
	}
	s.taps = slices.Delete(s.taps, i, i+1)
	s.poll()
	go unix.Close(t.socket) // closing a packet socket is slow
	return nil
}

// poll rebuilds the poll set from the current taps and wakes the thread.
func (s *shaper) poll() {
	s.polled = []unix.PollFd{{Fd: int32(s.woken), Events: unix.POLLIN}}
	for _, t := range s.taps {
		s.polled = append(s.polled, unix.PollFd{Fd: int32(t.socket), Events: unix.POLLIN})
	}
	_, _ = unix.Write(s.woken, []byte{1, 0, 0, 0, 0, 0, 0, 0}) // if the counter is full, the thread is already awake
}

// run is the forwarding loop. Its timer is accurate to microseconds.
func (s *shaper) run() {
	runtime.LockOSThread()
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, 1, 0, 0, 0) // the default is 50 µs
	for {
		polled, wait := s.next()
		if err := await(polled, wait); err != 0 && err != syscall.EINTR {
			fmt.Fprintln(os.Stderr, "wait for frames:", err)
			os.Exit(1)
		}
		s.mu.Lock()
		if polled[0].Revents != 0 {
			_, _ = unix.Read(s.woken, s.control[:8]) // only resets the eventfd
		}
		if &polled[0] == &s.polled[0] { // the taps have not changed since the poll began
			for i, t := range s.taps {
				if polled[i+1].Revents != 0 {
					s.read(t)
				}
			}
		}
		s.deliver(time.Now())
		s.mu.Unlock()
	}
}

// next returns the poll set and the time until the next frame is due.
func (s *shaper) next() ([]unix.PollFd, time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	wait := forever
	for _, t := range s.taps {
		for _, p := range t.pipes {
			if len(p.held) > 0 {
				wait = min(wait, time.Until(p.held[0].due))
			}
		}
	}
	return s.polled, max(0, wait)
}

// await waits until a file is readable or the duration atMost has passed.
//
// It uses a raw system call. With an ordinary call, the Go scheduler would check the
// thread every 20 µs and hand off the thread's P, and that work would be a quarter of the
// cost per frame. The scheduler can still preempt the thread with a signal. If GODEBUG
// disables such preemption, the wait is capped at maxWait. While no link is
// shaped, await uses an ordinary system call.
func await(files []unix.PollFd, atMost time.Duration) syscall.Errno {
	if atMost == forever && len(files) == 1 {
		_, _ = unix.Ppoll(files, nil, nil) // fails only with EINTR
		return 0
	}
	wait := unix.NsecToTimespec(int64(min(atMost, maxWait)))
	_, _, err := syscall.RawSyscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&files[0])), uintptr(len(files)), uintptr(unsafe.Pointer(&wait)), 0, 0, 0)
	return err
}

const (
	forever = time.Duration(math.MaxInt64)
	maxWait = 100 * time.Millisecond
)

// read queues a batch of frames from a tap, and reports whether there may be more.
func (s *shaper) read(t *tap) bool {
	for range atOnce {
		n, of, _, _, err := unix.Recvmsg(t.socket, s.frame, s.control, 0)
		if err != nil {
			return false
		}
		if n < header {
			continue
		}
		sent := sentAt(s.control[:of])
		for _, p := range t.pipes {
			to := s.frame[virtioHeader:] // begins with the destination MAC address, whose last byte identifies a host
			multicast := to[0]&1 == 1
			if multicast || to[5] == hardware(p.direction.To)[5] {
				s.hold(p, s.frame[:n], sent)
			}
		}
	}
	return true
}

// drain queues all frames that are waiting at a tap.
func (s *shaper) drain(t *tap) {
	for s.read(t) {
	}
}

// hold queues a frame on a pipe, or drops it.
func (s *shaper) hold(p *pipe, frame []byte, sent time.Time) {
	size := sizeOf(frame)
	begin := sent
	if p.shape.Rate > 0 && p.free.After(begin) {
		begin = p.free
	}
	if rand.Float64() < p.shape.Loss || begin.Sub(sent) > maxQueueDelay || p.underway.Bytes+size.Bytes > maxHeld {
		return
	}
	if p.shape.Rate > 0 {
		transmission := time.Duration(float64(size.Bytes) * 8 / p.shape.Rate * 1e9)
		begin = begin.Add(transmission)
		p.free = begin
	}
	due := begin.Add(p.shape.Delay)
	if due.Before(p.last) {
		due = p.last // preserve the order
	}
	p.last = due
	p.underway = p.underway.plus(size)
	p.held = append(p.held, held{due, slices.Clone(frame)})
}

// deliver sends the frames that are due.
func (s *shaper) deliver(now time.Time) {
	for _, t := range s.taps {
		for _, p := range t.pipes {
			for len(p.held) > 0 && !p.held[0].due.After(now) {
				frame := p.held[0].frame
				p.held[0].frame = nil // let the frame be garbage collected
				p.held = p.held[1:]
				p.underway = p.underway.minus(sizeOf(frame))
				s.send(p, frame)
			}
		}
	}
}

// send sends a frame to its destination host.
func (s *shaper) send(p *pipe, frame []byte) {
	if unix.Sendto(s.out, frame, 0, p.port) == nil { // on an error the frame is dropped, as by a switch with a full buffer
		p.delivered = p.delivered.plus(sizeOf(frame))
	}
}

func sizeOf(frame []byte) Count { return Count{1, uint64(len(frame) - header)} }

// traffic returns the counters of the link directions that are or were shaped.
func (s *shaper) traffic() map[Way]Traffic {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.taps {
		s.drain(t)
	}
	all := map[Way]Traffic{}
	for w, p := range s.pipes {
		all[w] = Traffic{Delivered: p.delivered, Underway: p.underway}
	}
	return all
}
