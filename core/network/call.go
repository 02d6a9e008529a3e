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

	"github.com/benchctl/benchctl/core/internal/errkind"
)

// What the hub is asked for goes over a socket pair that belongs to the question. Its
// other end travels to the hub with the question itself, over a socket pair that lives as
// long as the network. So questions do not wait for each other, and one that nobody waits
// for any more is closed.

// request is a question: one of its fields is set.
type request struct {
	Build   int     `json:",omitempty"` // the number of hosts
	Change  *change `json:",omitempty"`
	Traffic bool    `json:",omitempty"`
	Carried *int    `json:",omitempty"` // the number of a host
	Dial    *socket `json:",omitempty"`
	Listen  *socket `json:",omitempty"`
	Run     *run    `json:",omitempty"`
}

// socket is one that is made on a host.
type socket struct {
	Host             int
	Network, Address string
}

// answer is what the hub says.
type answer struct {
	Error     string        `json:",omitempty"`
	Errno     syscall.Errno `json:",omitempty"` // what the kernel said
	Traffic   []passage     `json:",omitempty"`
	Carried   Carried       `json:",omitzero"`
	Processor time.Duration `json:",omitempty"` // time that the hub has used
	How       string        `json:",omitempty"` // a process has ended
}

// refusal is the answer that tells of an error.
func refusal(err error) answer {
	a := answer{Error: err.Error()}
	_ = errors.As(err, &a.Errno) // or it stays 0
	return a
}

// err is what refusal was made of.
func (a answer) err() error {
	if a.Errno != 0 {
		return errkind.Errorf(a.Errno, "%s", a.Error)
	}
	if a.Error != "" {
		return errors.New(a.Error)
	}
	return nil
}

// conversation passes messages and open files between processes.
type conversation struct {
	*net.UnixConn
	sending sync.Mutex // held for a whole message
}

// newConversation makes one, and the file by which another process takes part in it.
func newConversation() (*conversation, *os.File, error) {
	syscall.ForkLock.RLock() // no process that is started meanwhile has them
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

// converse takes part in a conversation by a file, which it closes.
func converse(f *os.File) (*conversation, error) {
	defer f.Close()
	c, err := net.FileConn(f)
	if err != nil {
		return nil, err
	}
	return &conversation{UnixConn: c.(*net.UnixConn)}, nil
}

// send sends a message: its length in four bytes, then JSON. Files go with the first byte.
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

// receive returns io.EOF when no other process takes part any more.
func (c *conversation) receive(message any) (files []*os.File, err error) {
	length, rights := make([]byte, 4), make([]byte, syscall.CmsgSpace(4*mostFiles))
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

// mostFiles is how many files the kernel passes with a message.
const mostFiles = 253

func closeAll(files []*os.File) {
	for _, f := range files {
		f.Close()
	}
}

// hubProcess is the hub, as whoever started it sees it.
type hubProcess struct {
	control *conversation
	end     func()        // kills it, and waits until nothing is left
	ended   chan struct{} // closed when it is
	said    func() string // how it ended, and what it wrote last
}

// begin asks the hub for something.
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

// finish waits for an answer.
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

// ask waits for an answer without files.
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
		return fmt.Errorf("the network has ended: %s", h.said())
	case <-time.After(time.Second): // it takes the kernel a moment
		return fmt.Errorf("the network does not answer: %w", err)
	}
}
