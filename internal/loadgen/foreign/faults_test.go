package foreign

import (
	"bufio"
	"errors"
	"net"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
)

// answered returns a session whose process responds to any request with the given bytes.
// The process then closes the connection or, if `hangs` is true, stays silent.
func answered(t *testing.T, answer []byte, hangs bool) (*session, *error) {
	t.Helper()
	ours, theirs := net.Pipe()
	done := make(chan struct{})
	go func() {
		defer close(done)
		buffer := make([]byte, 1<<10)
		_, _ = theirs.Read(buffer)
		_, _ = theirs.Write(answer) // the session may read only part of it
		if !hangs {
			theirs.Close()
		}
	}()
	t.Cleanup(func() { ours.Close(); <-done; theirs.Close() })
	s := &store{within: time.Minute, ahead: 8, clock: clock{epoch: time.Now()}}
	if hangs {
		s.within = 200 * time.Millisecond
	}
	var told error
	s.OnFault(func(err error) { told = err })
	return &session{store: s, own: &connection{socket: ours, in: bufio.NewReader(ours), store: s}}, &told
}

func frame(kind byte, body ...[]byte) []byte {
	var all []byte
	for _, part := range body {
		all = append(all, part...)
	}
	return append(append(order.AppendUint32(nil, uint32(len(all))), kind), all...)
}

func resultOf(status byte, start, latency int64, data string) []byte {
	r := order.AppendUint64([]byte{status}, uint64(start))
	r = order.AppendUint64(r, uint64(latency))
	return append(order.AppendUint32(r, uint32(len(data))), data...)
}

// TestDriverProcessFailures sends invalid responses to a batch of two operations. Each
// must end the run with an error that names the problem.
func TestDriverProcessFailures(t *testing.T) {
	const due = int64(time.Millisecond)
	ok := resultOf(0, due, 5, "")
	for name, c := range map[string]struct {
		answer []byte
		want   string
	}{
		"nothing":                  {nil, "the driver process closed the connection instead of answering"},
		"half a frame":             {frame(2, ok)[:9], "the driver process closed the connection instead of answering"},
		"silence":                  {frame(2, ok)[:3], "the driver process did not answer within D"},
		"another kind":             {frame(1, []byte("{}")), "the driver process sent a malformed reply: unexpected frame kind 1"},
		"a frame of 2 GiB":         {[]byte{0x80, 0, 0, 0, 2}, "the driver process sent a malformed reply: the frame has 2147483648 bytes, more than 67108864"},
		"no result":                {frame(2), "the driver process sent a malformed reply: no result for any operation of the batch"},
		"half a result":            {frame(2, ok[:20]), "the driver process sent a malformed reply: the frame is truncated"},
		"data that are not there":  {frame(2, resultOf(0, due, 5, "data")[:22]), "the driver process sent a malformed reply: the frame is truncated"},
		"a status that is none":    {frame(2, resultOf(7, due, 5, "")), "the driver process sent a malformed reply: unknown status 7"},
		"a negative latency":       {frame(2, resultOf(0, due, -5, "")), "the driver process sent a malformed reply: invalid timing: an operation began at 1000000 and took -5 ns"},
		"three results":            {frame(2, ok, resultOf(0, due+5, 0, ""), resultOf(0, due+5, 0, "")), "the driver process sent a malformed reply: more results than the 2 operations sent"},
		"one begun too early":      {frame(2, resultOf(0, due-100, 5, "")), "the driver process sent a malformed reply: an operation began 100ns too early"},
		"one begun in another":     {frame(2, ok, resultOf(0, due+2, 5, "")), "the driver process sent a malformed reply: an operation began 3ns too early"},
		"one from the future":      {frame(2, resultOf(0, due, int64(time.Hour), "")), "the driver process sent a malformed reply: an operation ended D after its result was received"},
		"an incident that is none": {frame(4, []byte("lost")), "the driver process sent a malformed reply: decode an incident: invalid character 'l' looking for beginning of value"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			// The replies have fixed times, so no real time may pass before the batch is sent.
			synctest.Test(t, func(t *testing.T) {
				s, told := answered(t, c.answer, name == "silence")
				s.Add(sample.OpSet, s.store.clock.time(due), []byte("/a"), nil)
				s.Add(sample.OpSet, time.Time{}, []byte("/b"), nil)
				_, err := s.Execute(t.Context(), time.Now())
				var fault *engine.Fault
				if !errors.As(err, &fault) || !errors.Is(*told, err) || fault.Gone != strings.Contains(c.want, "closed") {
					t.Fatalf("%v, told %v", err, *told)
				}
				if got := regexp.MustCompile(`(\d+[hm])?(\d+m)?[\d.]+(ms|µs|s)\b`).ReplaceAllString(err.Error(), "D"); got != c.want {
					t.Errorf("%s\nwant %s", got, c.want)
				}
				if err := s.Create(t.Context(), []byte("/a"), nil); !errors.Is(err, fault) {
					t.Errorf("after it: %v", err)
				}
			})
		})
	}
}

// FuzzAnswers feeds arbitrary responses to a session.
func FuzzAnswers(f *testing.F) {
	for _, v := range vectors(f) {
		for _, frame := range frames(f, v.answer) {
			f.Add(frame[frameHead:])
		}
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		for rest, err := body, error(nil); err == nil && len(rest) > 0; {
			before := len(rest)
			var r result
			if r, rest, err = cutResult(rest); err == nil && before != resultHead+len(r.data)+len(rest) {
				t.Fatalf("of %d bytes %d are left after data of %d", before, len(rest), len(r.data))
			}
		}
		for rest, err := body, error(nil); err == nil && len(rest) > 0; {
			_, rest, err = cutChange(rest)
		}
	})
}
