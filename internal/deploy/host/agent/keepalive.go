package agent

import (
	"io"
	"sync/atomic"
	"time"

	"github.com/hashicorp/yamux"
)

// link is the stream between a controller and an agent. It ends its session when nothing at all has
// arrived for [Silence]. The keepalive of yamux would also end it when a reply waits behind other data.
type link struct {
	io.ReadWriteCloser
	session *yamux.Session
	timeout time.Duration
	timer   *time.Timer
	silent  atomic.Bool // the timeout has ended the session
}

// newLink starts a session with yamux.Client or yamux.Server.
func newLink(stream io.ReadWriteCloser, start func(io.ReadWriteCloser, *yamux.Config) (*yamux.Session, error)) (*link, error) {
	c := yamux.DefaultConfig()
	c.EnableKeepAlive = false
	c.StreamOpenTimeout = 0
	c.ConnectionWriteTimeout = time.Hour // cannot be turned off
	c.MaxStreamWindowSize = window
	c.LogOutput = io.Discard // failures surface as call errors
	l := &link{ReadWriteCloser: stream, timeout: silence, timer: time.NewTimer(silence)}
	var err error
	l.session, err = start(l, c)
	if err != nil {
		return nil, err
	}
	go l.watch()
	return l, nil
}

func (l *link) Read(p []byte) (int, error) {
	n, err := l.ReadWriteCloser.Read(p)
	l.timer.Reset(l.timeout)
	return n, err
}

// watch sends pings, which show the peer that this side is alive, until the session ends.
func (l *link) watch() {
	pings := time.NewTicker(l.timeout / 4)
	defer pings.Stop()
	for {
		select {
		case <-pings.C:
			go l.session.Ping() //nolint:errcheck // the timer detects a missing reply
		case <-l.timer.C:
			l.silent.Store(true)
			l.session.Close()
		case <-l.session.CloseChan():
			return
		}
	}
}

// reason returns why the controller's session has ended, or "" if that is unknown.
func (l *link) reason() string {
	if l.silent.Load() {
		return "nothing has arrived from it for " + l.timeout.String()
	}
	explained, ok := l.ReadWriteCloser.(interface{ Reason() string })
	if !ok {
		return ""
	}
	reason := explained.Reason()
	if reason == "exit status 0" {
		return "its agent was stopped, or has received nothing for " + l.timeout.String()
	}
	return reason
}

// Silence is how long either side waits without traffic before it considers the peer dead.
const Silence = 20 * time.Second

var silence = Silence // tests shorten it

const window = 4 << 20 // maximum bytes in flight per stream
