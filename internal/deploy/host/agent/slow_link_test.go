package agent_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// wire is one end of a link, which counts what is written to it.
type wire struct {
	net.Conn
	pause   time.Duration // after each kilobyte
	cutAt   int64         // 0 means never
	hide    string        // a JSON key that the peer does not get to know
	written atomic.Int64
}

func (w *wire) Write(p []byte) (int, error) {
	if w.hide != "" {
		p = bytes.ReplaceAll(p, []byte(w.hide), bytes.Repeat([]byte("x"), len(w.hide)))
	}
	for packet := range slices.Chunk(p, 1000) {
		if w.written.Add(int64(len(packet))) > w.cutAt && w.cutAt > 0 {
			w.Close()
		}
		_, err := w.Conn.Write(packet)
		if err != nil {
			return 0, err
		}
		time.Sleep(w.pause)
	}
	return len(p), nil
}

// connectOver returns a host, and a function that closes it and waits for its agent.
func connectOver(t *testing.T, up, down *wire, programs string) (h host.Host, end func()) {
	t.Helper()
	up.Conn, down.Conn = net.Pipe()
	done := make(chan error, 1)
	go func() { done <- agent.Serve(context.Background(), down, host.About{Address: "127.0.0.1"}, programs) }()
	h, err := agent.Connect(t.Context(), "n1", up)
	if err != nil {
		t.Fatal(err)
	}
	end = sync.OnceFunc(func() {
		h.Close()
		<-done
	})
	t.Cleanup(end)
	return h, end
}

// noise returns a file of random bytes, followed by as many zeros.
func noise(t *testing.T, size int) *host.Program {
	t.Helper()
	content := make([]byte, 2*size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(content[:size])
	path := filepath.Join(t.TempDir(), "program")
	err := os.WriteFile(path, content, 0o700)
	if err != nil {
		t.Fatal(err)
	}
	return &host.Program{Name: "program", Path: path}
}

func expectPlaced(t *testing.T, h host.Host, p *host.Program) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "placed")
	err := h.PlaceProgram(t.Context(), p, path)
	want, _ := os.ReadFile(p.Path)
	got, _ := os.ReadFile(path)
	if err != nil || !bytes.Equal(got, want) {
		t.Errorf("placed %d of %d bytes: %v", len(got), len(want), err)
	}
}

func TestInterruptedUploadContinues(t *testing.T) {
	const size = 1 << 20
	for name, c := range map[string]struct {
		corrupt  bool
		min, max int64
	}{
		"intact":  {false, size / 4, size / 2},
		"corrupt": {true, size, size * 11 / 10},
	} {
		t.Run(name, func(t *testing.T) {
			program := noise(t, size)
			programs := t.TempDir()
			h, end := connectOver(t, &wire{cutAt: size * 3 / 4}, &wire{}, programs)
			err := h.PlaceProgram(t.Context(), program, filepath.Join(t.TempDir(), "placed"))
			if !errors.Is(err, host.ErrLost) {
				t.Fatalf("a part of a program: %v", err)
			}
			end()
			kept, _ := filepath.Glob(filepath.Join(programs, "*"))
			if len(kept) != 1 || filepath.Ext(kept[0]) != ".part" {
				t.Fatalf("kept are %q", kept)
			}
			if c.corrupt {
				err = os.WriteFile(kept[0], make([]byte, size/2), 0o700)
				if err != nil {
					t.Fatal(err)
				}
			}
			up := &wire{}
			h, _ = connectOver(t, up, &wire{}, programs)
			expectPlaced(t, h, program)
			if sent := up.written.Load(); sent < c.min || sent > c.max {
				t.Errorf("the second upload took %d bytes", sent)
			}
			_, err = os.Stat(kept[0])
			if err == nil {
				t.Error("the part is left")
			}
		})
	}
}

// scrapeTenTimes fetches a changing page of metrics through a host, and returns the pages' total size.
func scrapeTenTimes(t *testing.T, h host.Host) (total int64) {
	t.Helper()
	page := func(path string) (text []byte) {
		for i := range 3000 {
			text = fmt.Appendf(text, "grpc_server_handled_total{grpc_code=\"%x\",grpc_service=\"etcdserverpb.KV\"} %d\n", i*i*7919, i%17)
		}
		return append(text, path...)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.Write(page(r.URL.Path)) }))
	defer server.Close()
	client := &http.Client{Transport: &http.Transport{DialContext: h.Dial}}
	defer client.CloseIdleConnections()
	for i := range 10 {
		path := fmt.Sprint("/", i)
		response, err := client.Get(server.URL + path)
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(response.Body)
		response.Body.Close()
		if err != nil || !bytes.Equal(got, page(path)) {
			t.Fatalf("a page of %d bytes: %v", len(got), err)
		}
		total += int64(len(got))
	}
	return total
}

func TestMetricsComeBackCompressed(t *testing.T) {
	down := &wire{}
	h, _ := connectOver(t, &wire{}, down, t.TempDir())
	size := scrapeTenTimes(t, h)
	if sent := down.written.Load(); sent > size/20 {
		t.Errorf("pages of %d bytes took %d", size, sent)
	}
}

func TestConnectRejectsAnAgentBeforeTheOldestRelease(t *testing.T) {
	near, far := net.Pipe()
	programs := t.TempDir()
	served := make(chan error, 1)
	go func() {
		served <- agent.Serve(t.Context(), &wire{Conn: far, hide: "switches_user"}, host.About{}, programs)
	}()
	_, err := agent.Connect(t.Context(), "n1", near)
	if !errors.Is(err, agent.ErrTooOld) {
		t.Fatalf("got %v, want %v", err, agent.ErrTooOld)
	}
	err = <-served // the rejection ends the agent
	if err != nil {
		t.Error(err)
	}
}

// Both transfers take longer than the timeout for a silent host, and the download is one message.
func TestSlowLinkIsNotLost(t *testing.T) {
	testenv.Slow(t)
	agent.Hurry(t, 4*time.Second)
	const pause = 10 * time.Millisecond
	h, _ := connectOver(t, &wire{pause: pause}, &wire{pause: pause}, t.TempDir())
	program := noise(t, 450_000)
	_, err := h.ReadFile(t.Context(), program.Path, 0, 600_000)
	if err != nil {
		t.Error(err)
	}
	expectPlaced(t, h, program)
}
