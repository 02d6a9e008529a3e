package agent

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/hashicorp/yamux"
)

// The protocol uses Linux's numbers on every platform.
func TestTheWireHasTheNumbersOfLinux(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the reference is this platform")
	}
	for n := range 140 {
		if signals.toWire(syscall.Signal(n)) != n || signals.fromWire(n) != syscall.Signal(n) {
			t.Errorf("signal %d is translated", n)
		}
		if errnos.toWire(syscall.Errno(n)) != n || errnos.fromWire(n) != syscall.Errno(n) {
			t.Errorf("error %d is translated", n)
		}
	}
}

// The numbers of macOS.
const (
	macStop     = syscall.Signal(17)
	macContinue = syscall.Signal(19)
	macInfo     = syscall.Signal(29) // SIGIO on Linux
	macRefused  = syscall.Errno(61)
)

func pretendMac(t *testing.T) {
	ownSignals, ownErrnos := signals, errnos
	t.Cleanup(func() { signals, errnos = ownSignals, ownErrnos })
	signals = numbering[syscall.Signal]{local: map[int]syscall.Signal{18: macContinue, 19: macStop}}
	errnos = numbering[syscall.Errno]{local: map[int]syscall.Errno{111: macRefused}}
}

func TestSignalsOfAnotherPlatform(t *testing.T) {
	pretendMac(t)
	near, far := net.Pipe()
	controller, err := yamux.Client(near, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer controller.Close()
	agent, err := yamux.Server(far, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer agent.Close()
	p := &remoteProcess{ended: make(chan struct{})}
	close(p.ended) // so that no acknowledgement is awaited
	p.stream, err = controller.OpenStream()
	if err != nil {
		t.Fatal(err)
	}
	call, err := agent.AcceptStream()
	if err != nil {
		t.Fatal(err)
	}
	for sent, want := range map[syscall.Signal]int{macStop: 19, macContinue: 18, macInfo: 0} {
		p.Signal(sent)
		got := -1
		err := receive(call, &got)
		if err != nil || got != want {
			t.Errorf("signal %d arrives as %d (%v), want %d", sent, got, err, want)
		}
	}
}

func TestErrorsOfAnotherPlatform(t *testing.T) {
	pretendMac(t)
	for number, refused := range map[int]bool{111: true, 61: false} { // 61 is ENODATA on Linux
		var wire bytes.Buffer
		err := send(&wire, map[string]any{"error": "its text", "errno": number})
		if err != nil {
			t.Fatal(err)
		}
		err = awaitReply(&wire, nil)
		if errors.Is(err, macRefused) != refused || fmt.Sprint(err) != "its text" {
			t.Errorf("error %d arrives as %#v", number, err)
		}
	}
	var wire bytes.Buffer
	err := reply(&wire, nil, fmt.Errorf("dial: %w", macRefused))
	if err != nil || !strings.Contains(wire.String(), `"errno":111`) {
		t.Errorf("sent %q (%v)", &wire, err)
	}
}
