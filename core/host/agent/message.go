package agent

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"
	"time"

	"github.com/hashicorp/yamux"

	"github.com/benchctl/benchctl/core/host"
)

// Every call has a stream of its own: a question, an answer, and what the call goes on
// with. A message is a document in JSON behind its length in four bytes.

// The calls.
const (
	callAbout        = "about"
	callMachine      = "machine"
	callMakeFolder   = "make-folder"
	callRemoveFolder = "remove-folder"
	callWriteFile    = "write-file"
	callReadFile     = "read-file"
	callProgram      = "program"
	callTakePorts    = "take-ports"
	callReleasePorts = "release-ports"
	callRoundTrip    = "round-trip"
	callCheckPorts   = "check-ports"
	callStart        = "start"
	callUsage        = "usage"
	callActivity     = "activity"
	callDial         = "dial"
	callClose        = "close"
)

type question struct {
	Call string          `json:"call"`
	Of   json.RawMessage `json:"of"`
}

type answer struct {
	Error string          `json:"error,omitempty"`
	Errno syscall.Errno   `json:"errno,omitempty"` // what the system said
	Value json.RawMessage `json:"value,omitempty"`
}

// What is asked, and answered, where a call takes or gives several things.
type (
	about struct {
		host.About
		Machine uint16 `json:"machine"` // that programs are for, as their ELF header has it
	}
	written struct {
		Path    string `json:"path"`
		Content []byte `json:"content"`
	}
	read struct {
		Path string `json:"path"`
		From int64  `json:"from"`
		Most int    `json:"most"`
	}
	// program is followed by the file, if the answer is that it is not there, and by
	// another answer.
	program struct {
		Name   string `json:"name"`
		SHA256 string `json:"sha256"`
		Size   int64  `json:"size"`
		Path   string `json:"path"` // that is to be the program
	}
	// command is followed by signals, and its answer by news.
	command struct {
		Args    []string `json:"args"`
		Env     []string `json:"env,omitempty"`
		Dir     string   `json:"dir"`
		Log     string   `json:"log,omitempty"`
		Finally []string `json:"finally,omitempty"`
	}
	started struct {
		ID     int   `json:"id"`
		Logged int64 `json:"logged"`
	}
	news struct {
		Stdout []byte `json:"stdout,omitempty"`
		Stderr []byte `json:"stderr,omitempty"`
		How    string `json:"how,omitempty"` // it has ended
	}
	used struct {
		Processes []int    `json:"processes"`
		Groups    []string `json:"groups,omitempty"`
	}
	// dialled is followed by what goes over the connection.
	dialled struct {
		Network string `json:"network"`
		Address string `json:"address"`
	}
)

// longest is how long a message may be.
const longest = 64 << 20

func send(w io.Writer, message any) error {
	text, err := json.Marshal(message)
	if err != nil {
		return err
	}
	if len(text) > longest {
		return fmt.Errorf("a message of %d bytes is too long", len(text))
	}
	// One write, so that messages do not mix.
	_, err = w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...))
	return err
}

func receive(r io.Reader, message any) error {
	var length [4]byte
	if _, err := io.ReadFull(r, length[:]); err != nil {
		return err
	}
	n := binary.BigEndian.Uint32(length[:])
	if n > longest {
		return fmt.Errorf("a message of %d bytes is too long", n)
	}
	text := make([]byte, n)
	if _, err := io.ReadFull(r, text); err != nil {
		return err
	}
	return json.Unmarshal(text, message)
}

// reply sends the answer to a call.
func reply(w io.Writer, value any, err error) error {
	a := answer{}
	if err != nil {
		a.Error = err.Error()
		_ = errors.As(err, &a.Errno) // or it stays 0
	} else if a.Value, err = json.Marshal(value); err != nil {
		return err
	}
	return send(w, a)
}

// refusal is the error that an answer tells of.
type refusal struct {
	text  string
	errno syscall.Errno
}

func (r *refusal) Error() string { return r.text }

func (r *refusal) Unwrap() error {
	if r.errno == 0 {
		return nil
	}
	return r.errno
}

// awaitReply receives the answer to a call.
func awaitReply(r io.Reader, value any) error {
	var a answer
	if err := receive(r, &a); err != nil {
		return err
	}
	if a.Error != "" {
		return &refusal{a.Error, a.Errno}
	}
	if value == nil {
		return nil
	}
	return json.Unmarshal(a.Value, value)
}

// Silence is how long one side may hear nothing of the other until it takes it for dead.
const Silence = 20 * time.Second

var silence = Silence // tests wait for less

const window = 4 << 20 // bytes that are under way on a stream

// settings ask the other whether it lives a quarter of the silence after its last answer,
// and give it the rest for the next. A piece of a file has as long to be sent.
func settings() *yamux.Config {
	c := yamux.DefaultConfig()
	c.KeepAliveInterval, c.ConnectionWriteTimeout, c.MaxStreamWindowSize = silence/4, silence*3/4, window
	c.LogOutput = io.Discard // what goes wrong is an error of a call
	return c
}

// connection is a stream that goes on as a socket.
type connection struct{ *yamux.Stream }

// Close ends both directions, as that of a socket does.
func (c connection) Close() error {
	err := c.Stream.Close()
	_ = c.SetReadDeadline(time.Unix(1, 0)) // cannot fail
	return err
}

var _ net.Conn = connection{}
