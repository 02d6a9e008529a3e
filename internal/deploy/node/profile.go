package node

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/limits"
)

const (
	// A CPU profile is fetched in parts, because Go's pprof handler needs the duration in
	// advance. The profiler is off for 0.1 to 0.2 s between two parts, and the current
	// part is lost if the node is killed. Long parts are used only if the connection
	// allows ending the last part early.
	longPart  = 20 * time.Second
	shortPart = time.Second

	restartPoll = 100 * time.Millisecond
)

// Capture is the raw profile of a node over a period.
type Capture struct {
	Parts  [][]byte // pprof profiles to add up, or one flight recording
	Before []byte   // a pprof profile to subtract, or nil
}

// FlightRecorded reports whether a node is profiled with Java Flight Recorder instead of
// pprof.
func (c *Cluster) FlightRecorded(name string) bool {
	m, err := c.member(name)
	return err == nil && m.Profile.FlightRecorder
}

// Profile profiles a node from now until the channel `end` is closed. If it returns an
// error, the capture may still cover part of that period. Calls for the same node and
// profile kind must not overlap.
func (c *Cluster) Profile(ctx context.Context, name string, kind driver.ProfileKind, end <-chan struct{}) (Capture, error) {
	m, err := c.member(name)
	switch {
	case err != nil:
		return Capture{}, err
	case m.Profile.FlightRecorder:
		return m.recordFlight(ctx, end)
	case m.Profile.Pprof == "":
		return Capture{}, errors.New("the plugin names no profile source for the node")
	case kind == driver.ProfileCPU:
		return m.profileCPU(ctx, end)
	}
	return m.profileDelta(ctx, kind, end)
}

// checkProfileSource rejects a debug endpoint that other machines could reach.
func checkProfileSource(source driver.ProfileSource) error {
	if source.Pprof == "" {
		return nil
	}
	if u, err := url.Parse(source.Pprof); err == nil {
		if address, err := netip.ParseAddrPort(u.Host); err == nil && address.Addr().IsLoopback() {
			return nil
		}
	}
	return fmt.Errorf("serves profiles at %s, which is not a URL with a loopback address and a port", source.Pprof)
}

// main returns the node's main process, or nil if the node is not running.
func (m *member) main() *nodeProcess {
	processes, running := m.state()
	if !running || len(processes) == 0 {
		return nil
	}
	return processes[len(processes)-1]
}

var (
	errDown      = errors.New("the node was down")
	errRestarted = errors.New("the node was restarted")
)

// profileCPU fetches consecutive CPU profiles. If the node stops, profiling resumes once
// the node is running again.
func (m *member) profileCPU(ctx context.Context, end <-chan struct{}) (c Capture, first error) {
	var total int64
	for {
		asked := time.Now()
		part, err := m.fetchProfile(ctx, "profile", end)
		if err == nil {
			var size int64
			size, err = limits.ProfileSize.Unpack(io.Discard, part)
			total += size
			err = cmp.Or(err, limits.ProfileParts.Check(total))
		}
		if _, exceeded := errors.AsType[*limits.Error](err); exceeded {
			return c, err // asking again would only disturb the measurement
		}
		if err == nil {
			c.Parts = append(c.Parts, part)
		} else if first == nil {
			first = err
		}
		select {
		case <-end:
			return c, first
		case <-ctx.Done():
			return c, ctx.Err()
		case <-time.After(restartPoll - time.Since(asked)):
		}
		select {
		case <-end: // the timer may have been ready too
			return c, first
		default:
		}
	}
}

// profileDelta fetches a cumulative profile at the start and at the end.
func (m *member) profileDelta(ctx context.Context, kind driver.ProfileKind, end <-chan struct{}) (Capture, error) {
	path := string(kind)
	if kind == driver.ProfileHeap {
		path += "?gc=1" // a heap profile is only as recent as the last garbage collection
	}
	started := m.main()
	before, failure := m.fetchProfile(ctx, path, nil)
	select {
	case <-end:
	case <-ctx.Done():
		return Capture{}, ctx.Err()
	}
	after, err := m.fetchProfile(ctx, path, nil)
	switch {
	case err != nil:
		return Capture{}, err
	case m.main() != started: // the new process has counted only since it started
		return Capture{Parts: [][]byte{after}}, errRestarted
	case failure != nil:
		return Capture{}, failure
	}
	return Capture{Parts: [][]byte{after}, Before: before}, nil
}

// fetchProfile gets one pprof profile. If `end` is not nil, it asks for a timed profile, and
// half-closes the connection when `end` is closed. Go's HTTP server then cancels the request's
// context, and the handler replies with the samples so far.
func (m *member) fetchProfile(ctx context.Context, path string, end <-chan struct{}) ([]byte, error) {
	if m.main() == nil {
		return nil, errDown
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, m.Profile.Pprof+"/"+path, nil)
	if err != nil {
		return nil, err
	}
	a := asker{m.host, m.place.Dir}
	var secure *tls.Config
	if request.URL.Scheme == "https" {
		if secure, err = a.secured(ctx, m.Profile.TLS); err != nil {
			return nil, err
		}
	}
	conn, err := a.dial(ctx, request.URL.Host, secure)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { conn.Close() })
	half, canEndEarly := conn.(interface{ CloseWrite() error })
	if end != nil {
		part := shortPart
		if canEndEarly {
			part = longPart
		}
		request.URL.RawQuery = fmt.Sprintf("seconds=%.0f", part.Seconds())
	}
	if err := request.Write(conn); err != nil {
		return nil, err
	}
	if canEndEarly {
		go func() {
			select {
			case <-end:
				_ = half.CloseWrite() // reading the response fails too
			case <-ctx.Done():
			}
		}()
	}
	data, err := readProfile(conn, request)
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return data, err
}

func readProfile(conn io.Reader, request *http.Request) ([]byte, error) {
	response, err := http.ReadResponse(bufio.NewReader(conn), request)
	if err != nil {
		return nil, fmt.Errorf("the node did not answer: %w", err)
	}
	defer response.Body.Close()
	data, err := io.ReadAll(io.LimitReader(response.Body, limits.ProfileSize.Max+1))
	switch {
	case err != nil:
		return nil, err
	case response.StatusCode != http.StatusOK:
		return nil, fmt.Errorf("the node answered %s: %.80q", response.Status, data)
	case len(data) > limits.ProfileSize.Int():
		return nil, limits.ProfileSize.Exceeded()
	}
	return data, nil
}
