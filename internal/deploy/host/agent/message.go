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

	"github.com/benchctl/benchctl/internal/deploy/host"
)

// Each call uses its own stream, which carries a request, a reply and any further data. A
// message is a four-byte length followed by a JSON document.

// The call names.
const (
	callAbout        = "about"
	callMachine      = "machine"
	callMakeDir      = "make-folder"
	callRemoveDir    = "remove-folder"
	callWriteFile    = "write-file"
	callReadFile     = "read-file"
	callDiskSize     = "disk-size"
	callFreeSpace    = "free-space"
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
	Errno int             `json:"errno,omitempty"` // system error code, if any: see errnos
	Value json.RawMessage `json:"value,omitempty"`
}

// Request and reply types of calls with several arguments or results.
type (
	about struct {
		host.About
		Machine uint16 `json:"machine"` // CPU architecture, as an ELF machine code
		// Supported is set by every agent since 0.14.0, the first release that sends this key.
		Supported bool `json:"switches_user"`
	}
	written struct {
		Path    string `json:"path"`
		Content []byte `json:"content"`
	}
	read struct {
		Path string `json:"path"`
		From int64  `json:"from"`
		Max  int    `json:"most"`
	}
	sized struct {
		Dir    string   `json:"dir"`
		Except []string `json:"except,omitempty"`
	}
	// If the reply to a `program` request reports a cache miss, a reply with a PartialUpload follows.
	// The client then sends the offset at which it continues, and the rest of the file as a zstd
	// stream. A last reply ends the call.
	program struct {
		Name   string `json:"name"`
		SHA256 string `json:"sha256"`
		Size   int64  `json:"size"`
		Path   string `json:"path"` // where to make the program available
		// Compressed is always set, because the agent of 0.14.0 otherwise expects a plain file.
		Compressed bool `json:"compressed,omitempty"`
	}
	// After a `command` request, the client may send signals. The agent replies and then
	// sends `news` messages.
	command struct {
		Args    []string   `json:"args"`
		Env     []string   `json:"env,omitempty"`
		Dir     string     `json:"dir"`
		Log     string     `json:"log,omitempty"`
		Finally []string   `json:"finally,omitempty"`
		Tree    bool       `json:"tree,omitempty"`
		User    *host.User `json:"user,omitempty"`
	}
	started struct {
		ID     int   `json:"id"`
		Logged int64 `json:"logged"`
		Drops  bool  `json:"drops,omitempty"` // the host's operating system supports dropPackets
	}
	news struct {
		Stdout []byte `json:"stdout,omitempty"`
		Stderr []byte `json:"stderr,omitempty"`
		How    string `json:"how,omitempty"`    // exit status; set once the process has exited
		Paused bool   `json:"paused,omitempty"` // acknowledges SIGSTOP once it has taken effect
		// Dropped answers dropPackets with its error, or with "".
		Dropped *string `json:"dropped,omitempty"`
		// Survivor answers `deliver` with its error, or with "". It also accompanies How.
		Survivor *string `json:"survivor,omitempty"`
	}
	used struct {
		Processes []int    `json:"processes"`
		Groups    []string `json:"groups,omitempty"`
	}
	// After a `dialled` request, the stream carries the connection's data.
	dialled struct {
		Network    string `json:"network"`
		Address    string `json:"address"`
		Compressed bool   `json:"compressed,omitempty"` // the agent sends a zstd stream
	}
)

// dropPackets is sent in place of a signal, to make a stopped process ignore all packets.
const dropPackets = -1

// deliver is added to the number of a signal whose effect the agent must confirm.
const deliver = 1 << 16

// errorText returns the text of an error, or "" for nil.
func errorText(err error) *string {
	if err != nil {
		return new(err.Error())
	}
	return new("")
}

// longest is the maximum message size in bytes.
const longest = 64 << 20

func send(w io.Writer, message any) error {
	text, err := json.Marshal(message)
	if err != nil {
		return err
	}
	if len(text) > longest {
		return fmt.Errorf("an agent message of %d bytes is too long", len(text))
	}
	// Use a single write so that concurrent messages do not interleave.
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
		return fmt.Errorf("an agent message of %d bytes is too long", n)
	}
	text := make([]byte, n)
	if _, err := io.ReadFull(r, text); err != nil {
		return err
	}
	return json.Unmarshal(text, message)
}

// reply sends the reply to a call.
func reply(w io.Writer, value any, err error) error {
	a := answer{}
	if err != nil {
		a.Error = err.Error()
		errno, _ := errors.AsType[syscall.Errno](err) // otherwise it is 0
		a.Errno = errnos.toWire(errno)
	} else if a.Value, err = json.Marshal(value); err != nil {
		return err
	}
	return send(w, a)
}

// refusal is an error returned by the agent.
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

// awaitReply receives the reply to a call.
func awaitReply(r io.Reader, value any) error {
	var a answer
	if err := receive(r, &a); err != nil {
		return err
	}
	if a.Error != "" {
		return &refusal{a.Error, errnos.fromWire(a.Errno)}
	}
	if value == nil {
		return nil
	}
	return json.Unmarshal(a.Value, value)
}

// connection is a stream that tunnels a socket.
type connection struct {
	*yamux.Stream
	from io.Reader // the stream, decompressed if necessary
}

func (c connection) Read(p []byte) (int, error) { return c.from.Read(p) }

// Close closes both directions, as closing a socket does.
func (c connection) Close() error {
	err := c.Stream.Close()
	_ = c.SetReadDeadline(time.Unix(1, 0)) // cannot fail
	return err
}

var _ net.Conn = connection{}
