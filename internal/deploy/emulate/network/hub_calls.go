package network

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"sync"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Each request to the hub has its own socket pair. One end of the pair is sent with the
// request over the control socket, which lives as long as the network. Requests therefore
// do not block each other, and the caller cancels a request by closing its own end of the
// pair.

// request is a request to the hub. Exactly one field is set.
type request struct {
	Build   int     `json:",omitempty"` // number of hosts
	Change  *change `json:",omitempty"`
	Traffic bool    `json:",omitempty"`
	Carried *int    `json:",omitempty"` // host index
	Dial    *socket `json:",omitempty"`
	Listen  *socket `json:",omitempty"`
	Run     *run    `json:",omitempty"`
}

// socket describes a socket to create on a host.
type socket struct {
	Host             int
	Network, Address string
}

// answer is the hub's reply.
type answer struct {
	Error   string        `json:",omitempty"`
	Errno   syscall.Errno `json:",omitempty"` // system error code, if any
	Traffic []passage     `json:",omitempty"`
	Carried Carried       `json:",omitzero"`
	How     string        `json:",omitempty"` // exit status of a process
}

// refusal converts an error to a reply.
func refusal(err error) answer {
	a := answer{Error: err.Error()}
	_ = errors.As(err, &a.Errno) // otherwise Errno stays 0
	return a
}

// err converts a reply back to an error.
func (a answer) err() error {
	if a.Errno != 0 {
		return usererr.Errorf(a.Errno, "%s", a.Error)
	}
	if a.Error != "" {
		return errors.New(a.Error)
	}
	return nil
}

// conversation is a Unix socket that passes messages and file descriptors between
// processes.
type conversation struct {
	*net.UnixConn
	sending sync.Mutex // held for a whole message
}

// newConversation creates a socket pair. It returns the local end and the file to pass to
// the other process.
func newConversation() (*conversation, *os.File, error) {
	syscall.ForkLock.RLock() // keep concurrent forks from inheriting the descriptors
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(ends[0])
		syscall.CloseOnExec(ends[1])
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	theirs := os.NewFile(uintptr(ends[1]), "conversation")
	mine, err := converse(os.NewFile(uintptr(ends[0]), "conversation"))
	if err != nil {
		theirs.Close()
	}
	return mine, theirs, err
}

// converse wraps a socket file as a conversation and closes the file.
func converse(f *os.File) (*conversation, error) {
	defer f.Close()
	c, err := net.FileConn(f)
	if err != nil {
		return nil, err
	}
	return &conversation{UnixConn: c.(*net.UnixConn)}, nil
}

// send sends a four-byte length followed by JSON. Files are attached to the first byte.
func (c *conversation) send(message any, files ...*os.File) error {
	text, err := json.Marshal(message)
	if err != nil {
		return err
	}
	var rights []byte
	if len(files) > 0 {
		descriptors := make([]int, len(files))
		for i, f := range files {
			descriptors[i] = int(f.Fd())
		}
		rights = syscall.UnixRights(descriptors...)
	}
	length := binary.BigEndian.AppendUint32(nil, uint32(len(text)))
	c.sending.Lock()
	defer c.sending.Unlock()
	_, _, err = c.WriteMsgUnix(length, rights, nil)
	runtime.KeepAlive(files)
	if err == nil {
		_, err = c.Write(text)
	}
	return err
}

// receive reads a message and its files. It returns io.EOF once all peers have closed the
// socket.
func (c *conversation) receive(message any) (files []*os.File, err error) {
	length, rights := make([]byte, 4), make([]byte, syscall.CmsgSpace(4*maxFiles))
	n, of, _, _, err := c.ReadMsgUnix(length, rights)
	if err != nil {
		return nil, err
	}
	if files, err = filesOf(rights[:of]); err != nil {
		return nil, err
	}
	if _, err = io.ReadFull(c, length[n:]); err == nil {
		text := make([]byte, binary.BigEndian.Uint32(length))
		if _, err = io.ReadFull(c, text); err == nil {
			err = json.Unmarshal(text, message)
		}
	}
	if err != nil {
		closeAll(files)
		return nil, err
	}
	return files, nil
}

func filesOf(rights []byte) (files []*os.File, err error) {
	controls, err := syscall.ParseSocketControlMessage(rights)
	if err != nil {
		return nil, err
	}
	for _, control := range controls {
		descriptors, err := syscall.ParseUnixRights(&control)
		if err != nil {
			return nil, err
		}
		for _, d := range descriptors {
			files = append(files, os.NewFile(uintptr(d), "passed"))
		}
	}
	return files, nil
}

// maxFiles is the kernel's limit on descriptors per message (SCM_MAX_FD).
const maxFiles = 253

func closeAll(files []*os.File) {
	for _, f := range files {
		f.Close()
	}
}

// hubProcess is the parent's handle to the hub.
type hubProcess struct {
	control *conversation
	end     func()        // kills the hub and waits for it to exit
	ended   chan struct{} // closed once the hub has exited
	said    func() string // returns the exit status and the tail of stderr
}

// begin sends a request to the hub.
func (h *hubProcess) begin(r request, files ...*os.File) (*conversation, error) {
	c, theirs, err := newConversation()
	if err != nil {
		return nil, err
	}
	defer theirs.Close()
	if err := h.control.send(r, append([]*os.File{theirs}, files...)...); err != nil {
		c.Close()
		return nil, h.lost(err)
	}
	return c, nil
}

// finish waits for a reply.
func (h *hubProcess) finish(ctx context.Context, c *conversation) (a answer, files []*os.File, err error) {
	stop := context.AfterFunc(ctx, func() { _ = c.SetReadDeadline(time.Unix(1, 0)) })
	defer stop()
	if files, err = c.receive(&a); err != nil {
		if ctx.Err() != nil {
			return a, nil, ctx.Err()
		}
		return a, nil, h.lost(err)
	}
	return a, files, a.err()
}

// ask sends a request and waits for a reply that carries no files.
func (h *hubProcess) ask(ctx context.Context, r request) (answer, error) {
	c, err := h.begin(r)
	if err != nil {
		return answer{}, err
	}
	defer c.Close()
	a, _, err := h.finish(ctx, c)
	return a, err
}

// lost explains why the hub cannot be reached.
func (h *hubProcess) lost(err error) error {
	if !errors.Is(err, io.EOF) && !errors.Is(err, syscall.EPIPE) && !errors.Is(err, syscall.ECONNRESET) && !errors.Is(err, net.ErrClosed) {
		return err
	}
	select {
	case <-h.ended:
		return fmt.Errorf("the virtual network's process exited: %s", h.said())
	case <-time.After(time.Second): // the kernel needs some time to tear the hub down
		return fmt.Errorf("the virtual network is not responding: %w", err)
	}
}
