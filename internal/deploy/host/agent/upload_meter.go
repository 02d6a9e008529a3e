package agent

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
)

// An UploadMeter calls Note after firstNote seconds, and then every noteEvery seconds.
const (
	firstNote = 5
	noteEvery = 30
)

// UploadMeter reports concurrent uploads as one line. It reports nothing about those that end within a second.
type UploadMeter struct {
	Status func(line string) // called every second, and then with ""; may be nil
	Note   func(line string) // called rarely; may be nil

	mu      sync.Mutex
	files   []*metered // since the link was last idle
	active  int
	seconds int
	noted   int // the value of seconds at the latest note
	held    bool
	timer   *time.Timer
}

type metered struct {
	Upload
	from    int64
	arrived atomic.Int64
}

type meterKey struct{}

// WithUploadMeter returns a context for connecting to hosts, all of whose uploads the meter then reports.
func WithUploadMeter(ctx context.Context, m *UploadMeter) context.Context {
	return context.WithValue(ctx, meterKey{}, m)
}

// UploadMeterOf returns the meter of a context, or nil.
func UploadMeterOf(ctx context.Context) *UploadMeter {
	m, _ := ctx.Value(meterKey{}).(*UploadMeter)
	return m
}

// begin adds an upload, and returns the counter of the bytes that the host has.
func (m *UploadMeter) begin(u Upload, from int64) *atomic.Int64 {
	file := &metered{Upload: u, from: from}
	file.arrived.Store(from)
	if m == nil {
		return &file.arrived
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.files = append(m.files, file)
	m.active++
	if m.active == 1 {
		m.timer = time.AfterFunc(time.Second, m.tick)
	}
	return &file.arrived
}

func (m *UploadMeter) end() {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.active--
	if m.active > 0 {
		return
	}
	m.timer.Stop()
	m.clear()
	m.files = nil
	m.seconds = 0
	m.noted = 0
}

// Hold keeps the meter silent until `release` is called, so that it overwrites no prompt. It first
// prints a line unless it has just done so, because one hold may follow another.
func (m *UploadMeter) Hold() (release func()) {
	if m == nil {
		return func() {}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.seconds >= m.noted+firstNote {
		m.note()
	}
	m.clear()
	m.held = true
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.held = false
	}
}

// Say passes a line about connecting to a host to Note, even during a hold.
func (m *UploadMeter) Say(line string) {
	if m == nil || m.Note == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.Note(line)
}

func (m *UploadMeter) clear() {
	if m.seconds > 0 && !m.held && m.Status != nil {
		m.Status("")
	}
}

func (m *UploadMeter) note() {
	m.noted = m.seconds
	if m.Note != nil {
		m.Note(m.line())
	}
}

func (m *UploadMeter) tick() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.active == 0 {
		return
	}
	m.timer.Reset(time.Second)
	m.seconds++
	if m.held {
		return
	}
	if m.seconds%noteEvery == firstNote {
		m.note()
	}
	if m.Status != nil {
		m.Status(m.line())
	}
}

// line describes the uploads. Its sizes are those before compression.
func (m *UploadMeter) line() string {
	var names, hosts []string
	var size, arrived, sent int64
	for _, metered := range m.files {
		names = append(names, strings.TrimPrefix(filepath.Base(metered.Name), "benchctl-"))
		hosts = append(hosts, metered.Host)
		size += metered.Size
		arrived += metered.arrived.Load()
		sent += metered.arrived.Load() - metered.from
	}
	slices.Sort(names)
	slices.Sort(hosts)
	hosts = slices.Compact(hosts)
	to := hosts[0]
	if len(hosts) > 1 {
		to = format.Count(len(hosts), "host")
	}
	line := fmt.Sprintf("uploading %s to %s: %d%% of %s", strings.Join(slices.Compact(names), ", "), to, 100*arrived/max(size, 1), format.Size(size))
	if sent == 0 {
		return line
	}
	secondsLeft := (size-arrived)*int64(m.seconds)/sent + 1 // at the mean rate so far, rounded up
	left := time.Duration(secondsLeft) * time.Second
	return line + ", about " + format.ExactDuration(left) + " left"
}
