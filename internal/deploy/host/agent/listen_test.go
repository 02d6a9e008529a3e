package agent

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net"
	"strings"
	"testing"
)

// The agent accepts only its controller, and the controller accepts only that agent.
func TestAcceptsOnlyController(t *testing.T) {
	controller, err := NewIdentity()
	if err != nil {
		t.Fatal(err)
	}
	other, err := NewIdentity()
	if err != nil {
		t.Fatal(err)
	}
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := free.Addr().String()
	free.Close()
	said, tell := io.Pipe()
	came := make(chan net.Conn, 1)
	go func() {
		conn, err := await(t.Context(), address, controller.Hash(), tell)
		if err != nil {
			t.Error(err)
		}
		came <- conn
	}()
	line := make([]byte, 200)
	n, err := said.Read(line)
	if err != nil {
		t.Fatal(err)
	}
	key, is := bytes.CutPrefix(bytes.TrimSpace(line[:n]), []byte(Listening))
	if !is {
		t.Fatalf("it says %q", line[:n])
	}
	silent, err := net.Dial("tcp", address) // an idle connection must not block others
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	conn, err := tls.Dial("tcp", address, other.Only(string(key)))
	if err == nil {
		_, err = conn.Read(line) // the rejection arrives after the client's handshake completes
	}
	if err == nil {
		t.Error("somebody else is let in")
	}
	if _, err := tls.Dial("tcp", address, controller.Only(other.Hash())); err == nil || !strings.Contains(err.Error(), "the peer presented key") {
		t.Errorf("another agent is spoken to: %v", err)
	}
	conn, err = tls.Dial("tcp", address, controller.Only(string(key)))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	theirs := <-came
	defer theirs.Close()
	go theirs.Write([]byte("hello"))
	if _, err := io.ReadFull(conn, line[:5]); err != nil || string(line[:5]) != "hello" {
		t.Errorf("%q, %v", line[:5], err)
	}
}

func TestAgentExitsWithoutController(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	tell := writer(func() { cancel() })
	if conn, err := await(ctx, "127.0.0.1:0", "", tell); conn != nil || err == nil {
		t.Errorf("%v, %v", conn, err)
	}
}

// writer calls a function on every write.
type writer func()

func (w writer) Write(p []byte) (int, error) { w(); return len(p), nil }
