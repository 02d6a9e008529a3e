package doozer

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"

	"github.com/benchctl/benchctl/core/driver"
)

// longest is the most bytes that a message may have. A server's are far shorter, as all
// that it keeps came in packets.
const longest = 64 << 10

// line is a connection to one server. It has one request under way at a time.
type line struct {
	conn   net.Conn
	node   string // its address
	never  []byte // the path that catchUp deletes
	reader *bufio.Reader
	sent   []byte
	read   []byte // the last response, until the next request
	broken atomic.Bool
}

func (s *store) dial(ctx context.Context, node string) (*line, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", node)
	if err != nil {
		return nil, driver.Classed(driver.Unavailable, err)
	}
	return &line{conn: conn, node: node, never: append(pathOf(nil, []byte(s.setup.Root())), never...), reader: bufio.NewReader(conn)}, nil
}

// cut ends the connection, so that whoever waits for an answer returns.
func (l *line) cut() {
	l.broken.Store(true)
	l.conn.Close()
}

// until makes requests until they are done or ctx ends, and then cuts the connection.
func (l *line) until(ctx context.Context, requests func(*line) error) error {
	defer l.cut()
	defer context.AfterFunc(ctx, l.cut)()
	return requests(l)
}

// ask sends a request and waits for its response.
func (l *line) ask(r request) (response, error) {
	l.sent = r.frame(l.sent[:0])
	var answer response
	err := l.exchange(&answer)
	if err != nil {
		l.cut()
		return response{}, driver.Classed(driver.Unavailable, err)
	}
	switch answer.refused {
	case 0:
		return answer, nil
	case readOnly:
		return response{}, errReadOnly
	case other:
		return response{}, fmt.Errorf("doozerd answered %q", answer.detail)
	}
	return response{}, answer.refused
}

// errReadOnly is said of a server that only follows the others, which is what a new
// one does until it has a place among them.
var errReadOnly = driver.Classed(driver.Unavailable, errors.New("the server takes no writes: it has no place in /ctl/cal"))

func (l *line) exchange(answer *response) error {
	if _, err := l.conn.Write(l.sent); err != nil {
		return err
	}
	length, err := l.reader.Peek(4)
	if err != nil {
		return err
	}
	n := binary.BigEndian.Uint32(length)
	if n > longest {
		return driver.Refused(fmt.Errorf("a message of %d bytes is announced: is it a doozerd?", n))
	}
	if _, err := l.reader.Discard(4); err != nil {
		return err
	}
	if cap(l.read) < int(n) {
		l.read = make([]byte, n)
	}
	l.read = l.read[:n]
	if _, err := io.ReadFull(l.reader, l.read); err != nil {
		return err
	}
	if err := answer.parse(l.read); err != nil {
		return driver.Refused(err)
	}
	if answer.tag != tag {
		return driver.Refused(fmt.Errorf("doozerd answered request %d, and %d was sent", answer.tag, tag))
	}
	return nil
}

// catchUp returns once the server has applied every write that was acknowledged before:
// it sends one that changes nothing, the deletion of a file that is never there, and
// writes are applied in one order. A NOP would not do, as a server may take another
// one's for it.
func (l *line) catchUp() error {
	_, err := l.ask(request{verb: verbDel, path: l.never, rev: clobber})
	return err
}

// revision is that of the server's copy.
func (l *line) revision() (int64, error) {
	answer, err := l.ask(request{verb: verbRev, rev: latest})
	return answer.rev, err
}

// walk visits each file below a folder, as they were in a revision. The server names
// one entry of a folder for each request, and whether that is a folder shows when it is
// asked for its first entry.
func (l *line) walk(folder string, rev int64, visit func(path string)) error {
	for offset := 0; ; offset++ {
		entry, err := l.ask(request{verb: verbGetdir, path: []byte(folder), rev: rev, offset: offset})
		if errors.Is(err, outOfRange) {
			return nil
		}
		if err != nil {
			return err
		}
		path := folder + "/" + string(entry.path)
		if len(path) > packet { // or what is no doozerd could lead ever deeper
			return fmt.Errorf("doozerd has a file in %.60s… whose path is too long to have been written", folder)
		}
		switch err := l.walk(path, rev, visit); {
		case errors.Is(err, notDirectory):
			visit(path)
		case err != nil:
			return err
		}
	}
}

// files are the paths below a folder, and the revision in which they were there.
func (l *line) files(folder string) (paths []string, rev int64, err error) {
	for {
		if rev, err = l.revision(); err != nil {
			return nil, 0, err
		}
		paths = nil
		err = l.walk(folder, rev, func(path string) { paths = append(paths, path) })
		switch {
		case err == nil, errors.Is(err, noEntry), errors.Is(err, notDirectory):
			return paths, rev, nil
		case !errors.Is(err, tooLate): // else so much was written that it has to be a newer one
			return nil, 0, err
		}
	}
}

// remove deletes every step-th file from the first on.
func (l *line) remove(files []string, first, step int) error {
	for i := first; i < len(files); i += step {
		if _, err := l.ask(request{verb: verbDel, path: []byte(files[i]), rev: clobber}); err != nil {
			return err
		}
	}
	return nil
}
