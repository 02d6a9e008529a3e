package agent_test

import (
	"crypto/sha256"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host/agent"
)

// uplink is a link with an unlimited queue, in virtual time.
type uplink struct {
	rate      float64 // bytes per second
	roundTrip time.Duration

	mu      sync.Mutex
	free    time.Time
	longest time.Duration // of the queue
	bytes   int64
}

func (u *uplink) deliver(part io.Reader) error {
	size := part.(*io.SectionReader).Size()
	u.mu.Lock()
	queue := max(time.Until(u.free), 0) + time.Duration(float64(size)/u.rate*float64(time.Second))
	u.free = time.Now().Add(queue)
	u.longest = max(u.longest, queue)
	u.bytes += size
	u.mu.Unlock()
	time.Sleep(queue + u.roundTrip)
	return nil
}

func (u *uplink) send(t *testing.T, hosts int, size int64, meter *agent.UploadMeter) {
	var all sync.WaitGroup
	for i := range hosts {
		all.Go(func() {
			err := agent.Upload{Host: fmt.Sprint("n", i), Name: "/bin/benchctl-agent", Size: size}.Send(0, meter, u.deliver)
			if err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
}

func TestUploadsFillALinkButNotItsQueue(t *testing.T) {
	const size = 30 << 20
	for _, hosts := range []int{1, 4, 15} {
		for _, rate := range []float64{0.5e6, 2.5e6, 12e6} {
			synctest.Test(t, func(t *testing.T) {
				u := &uplink{rate: rate, roundTrip: 80 * time.Millisecond}
				began := time.Now()
				u.send(t, hosts, size, nil)
				used := float64(u.bytes) / rate / time.Since(began).Seconds()
				if u.bytes != int64(hosts)*size || u.longest > 2*time.Second || used < 0.7 {
					t.Errorf("%d hosts at %v B/s: %d bytes, a queue of %v, %.2f of the link", hosts, rate, u.bytes, u.longest, used)
				}
			})
		}
	}
}

func TestMeter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var statuses, notes []string
		meter := &agent.UploadMeter{
			Status: func(line string) { statuses = append(statuses, line) },
			Note:   func(line string) { notes = append(notes, line) },
		}
		(&uplink{rate: 100e6}).send(t, 4, 8<<20, meter)
		if len(statuses)+len(notes) > 0 {
			t.Errorf("a quick upload printed %q and %q", statuses, notes)
		}
		(&uplink{rate: 0.5e6}).send(t, 4, 8<<20, meter) // 67 s
		time.Sleep(time.Minute)
		if slices.Index(statuses, "") != 67 || len(statuses) != 68 || len(notes) != 3 {
			t.Fatalf("statuses %q, notes %q", statuses, notes)
		}
		if !strings.HasPrefix(notes[1], "uploading agent to 4 hosts: 5") || !strings.HasSuffix(notes[1], "s left") {
			t.Error(notes[1])
		}
	})
}

func TestMeterOverwritesNoPrompt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lines := make(chan string, 100)
		show := func(line string) { lines <- line }
		meter := &agent.UploadMeter{Status: show, Note: show}
		var sending sync.WaitGroup
		sending.Go(func() { (&uplink{rate: 0.5e6}).send(t, 1, 15e6, meter) }) // 30 s
		time.Sleep(2500 * time.Millisecond)
		release := meter.Hold()
		before := len(lines)
		time.Sleep(20 * time.Second)
		during := len(lines) - before
		release()
		sending.Wait()
		if before != 3 || during != 0 || len(lines) < before+7 {
			t.Errorf("%d lines before the prompt, %d during it, and %d in all", before, during, len(lines))
		}
	})
}

func TestResumesOnlyAfterAnIntactPart(t *testing.T) {
	file := agent.Upload{Content: strings.NewReader("abcdef"), Size: 6}
	for kept, want := range map[string]int64{"": 0, "abc": 3, "abcdef": 6, "abx": 0, "abcdefg": 0} {
		got := file.Resume(agent.PartialUpload{Size: int64(len(kept)), SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(kept)))})
		if got != want {
			t.Errorf("after %q: %d, want %d", kept, got, want)
		}
	}
}
