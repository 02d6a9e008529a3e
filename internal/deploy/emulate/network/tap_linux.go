package network

import (
	"encoding/binary"
	"fmt"
	"time"
	"unsafe"

	"golang.org/x/net/bpf"
	"golang.org/x/sys/unix"
)

// tap is a packet socket that captures a host's outgoing frames.
type tap struct {
	host, socket int
	pipes        []*pipe
}

// open creates the tap's socket.
func (t *tap) open(port int) (err error) {
	if t.socket, err = packetSocket(); err != nil {
		return err
	}
	err = unix.SetsockoptInt(t.socket, unix.SOL_PACKET, unix.PACKET_IGNORE_OUTGOING, 1)
	if err == nil {
		err = unix.SetsockoptInt(t.socket, unix.SOL_SOCKET, unix.SO_TIMESTAMPNS, 1)
	}
	if err == nil {
		err = t.choose()
	}
	if err == nil {
		all := binary.NativeEndian.Uint16([]byte{0, unix.ETH_P_ALL}) // in network byte order
		err = unix.Bind(t.socket, &unix.SockaddrLinklayer{Protocol: all, Ifindex: port})
	}
	if err != nil {
		unix.Close(t.socket)
		return fmt.Errorf("create a packet socket: %w", err)
	}
	return nil
}

// choose attaches a BPF filter that passes only multicast frames and frames for the tap's
// pipes. A frame is matched to a pipe by the last byte of its destination MAC address.
func (t *tap) choose() error {
	program := []bpf.Instruction{
		bpf.LoadAbsolute{Off: 0, Size: 1},
		bpf.JumpIf{Cond: bpf.JumpBitsSet, Val: 1, SkipTrue: uint8(len(t.pipes) + 2)},
		bpf.LoadAbsolute{Off: 5, Size: 1},
	}
	for i, p := range t.pipes {
		program = append(program, bpf.JumpIf{Cond: bpf.JumpEqual, Val: uint32(hardware(p.direction.To)[5]), SkipTrue: uint8(len(t.pipes) - i)})
	}
	program = append(program, bpf.RetConstant{Val: 0}, bpf.RetConstant{Val: maxFrame})
	raw, err := bpf.Assemble(program)
	if err != nil {
		return err
	}
	instructions := make([]unix.SockFilter, len(raw))
	for i, r := range raw {
		instructions[i] = unix.SockFilter{Code: r.Op, Jt: r.Jt, Jf: r.Jf, K: r.K}
	}
	return unix.SetsockoptSockFprog(t.socket, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(instructions)), Filter: &instructions[0]})
}

// packetSocket creates an unbound packet socket, which receives no frames yet.
func packetSocket() (int, error) {
	socket, err := unix.Socket(unix.AF_PACKET, unix.SOCK_RAW|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return 0, fmt.Errorf("create a packet socket: %w", err)
	}
	if err := unix.SetsockoptInt(socket, unix.SOL_PACKET, unix.PACKET_VNET_HDR, 1); err != nil {
		unix.Close(socket)
		return 0, fmt.Errorf("create a packet socket: %w", err)
	}
	for _, room := range [][2]int{{unix.SO_RCVBUFFORCE, unix.SO_RCVBUF}, {unix.SO_SNDBUFFORCE, unix.SO_SNDBUF}} {
		if unix.SetsockoptInt(socket, unix.SOL_SOCKET, room[0], socketRoom) != nil {
			_ = unix.SetsockoptInt(socket, unix.SOL_SOCKET, room[1], socketRoom) // capped at the unprivileged maximum
		}
	}
	return socket, nil
}

// sentAt returns the kernel's timestamp of a frame. Measuring from that timestamp makes
// this thread's scheduling latency part of the configured delay instead of an addition to
// it.
func sentAt(control []byte) time.Time {
	now := time.Now()
	h, data, _, err := unix.ParseOneSocketControlMessage(control)
	if err != nil || h.Type != unix.SCM_TIMESTAMPNS || len(data) < int(unsafe.Sizeof(unix.Timespec{})) {
		return now
	}
	stamp := (*unix.Timespec)(unsafe.Pointer(&data[0]))
	ago := time.Duration(now.UnixNano() - stamp.Nano())
	return now.Add(-min(max(0, ago), time.Second)) // the timestamps use the wall clock, which may jump
}
