package launch

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// quiet demotes go-plugin's log messages to debug level. go-plugin logs internal details
// as warnings and errors, and it also returns every important failure as a Go error.
type quiet struct{ hclog.Logger }

func (q quiet) Info(text string, args ...any) { q.Debug(text, args...) }
func (q quiet) Warn(text string, args ...any) { q.Debug(text, args...) }

// Error omits the complaint that go-plugin makes whenever it stops a plugin that uses frames.
func (q quiet) Error(text string, args ...any) {
	if !strings.Contains(fmt.Sprint(args...), "unknown server protocol: "+string(protocol.Frames)) {
		q.Debug(text, args...)
	}
}

func (q quiet) Log(level hclog.Level, text string, args ...any) {
	q.Logger.Log(min(level, hclog.Debug), text, args...)
}

func (q quiet) Named(name string) hclog.Logger { return quiet{q.Logger.Named(name)} }

const (
	lastLines  = 50   // lines of plugin output kept for a crash report
	lineLength = 4096 // longer lines are split, to bound memory use
)

// A plugin may log a burst of logBurst bytes, plus logSecond bytes per second. The limit
// exists because reading logs takes CPU time from the benchmark. Tests lower the limit.
var (
	logBurst  = 16 << 20
	logSecond = 1 << 20
)

// allowance is a token bucket that limits a plugin's log rate.
type allowance struct {
	burst  int    // bytes
	second int    // bytes per second
	spent  func() // called when the limit is exceeded

	mu    sync.Mutex
	used  float64
	since time.Time
}

// take reports whether n more bytes are within the limit.
func (a *allowance) take(n int) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	a.used = max(0, a.used-now.Sub(a.since).Seconds()*float64(a.second)) + float64(n)
	a.since = now
	if a.used <= float64(a.burst) {
		return true
	}
	a.spent()
	return false
}

// lines is a writer that splits its input into lines.
type lines struct {
	take    func(line []byte)
	allowed *allowance

	mu   sync.Mutex
	rest []byte // incomplete last line
}

func (l *lines) Write(b []byte) (int, error) {
	if !l.allowed.take(len(b)) {
		return len(b), nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rest = append(l.rest, b...)
	for {
		end := bytes.IndexByte(l.rest, '\n')
		next := end + 1
		if end < 0 || end > lineLength {
			if len(l.rest) < lineLength {
				return len(b), nil
			}
			end, next = lineLength, lineLength
		}
		l.take(bytes.TrimRight(l.rest[:end], " \t\r"))
		l.rest = append(l.rest[:0], l.rest[next:]...)
	}
}

// tail keeps a plugin's last lines of output in readable form, omitting debug messages.
type tail struct {
	mu    sync.Mutex
	lines []string
}

func (t *tail) keep(line []byte) {
	e := parse(line)
	if e.text == "" || e.json && (e.level == hclog.Trace || e.level == hclog.Debug) {
		return
	}
	text := string(line)
	if e.json {
		text = fmt.Sprintf("[%s] %s", strings.ToUpper(e.level.String()), e.text)
		for i := 0; i < len(e.values); i += 2 {
			text += fmt.Sprintf(" %v=%v", e.values[i], e.values[i+1])
		}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lines = append(t.lines, text)
	if len(t.lines) > lastLines {
		t.lines = slices.Delete(t.lines, 0, 1)
	}
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.Join(t.lines, "\n")
}

// router logs each line of one stream at the line's own level, and keeps the last lines.
type router struct {
	log   hclog.Logger
	tail  *tail
	trace *trace
}

func (r *router) take(line []byte) {
	if !secret.Input.Empty() {
		line = []byte(secret.Input.Hide(string(line)))
	}
	r.trace.take(string(line), r.tail)
	r.tail.keep(line)
	if e := parse(line); e.text != "" {
		r.log.Log(e.level, e.text, e.values...)
	}
}

// entry is a line of a plugin's log.
type entry struct {
	level  hclog.Level
	text   string
	values []any // key, value, key, value, …
	json   bool
}

var levels = map[string]hclog.Level{
	"[TRACE]": hclog.Trace, "[DEBUG]": hclog.Debug, "[INFO]": hclog.Info, "[WARN]": hclog.Warn, "[ERROR]": hclog.Error,
}

// parse parses a line in hclog's JSON format, or in its text format with the level as the
// first or second field. Any other line gets debug level.
func parse(line []byte) entry {
	var object map[string]any
	if len(line) > 0 && line[0] == '{' && json.Unmarshal(line, &object) == nil {
		text, isText := object["@message"].(string)
		name, _ := object["@level"].(string)
		if level := hclog.LevelFromString(name); isText && level != hclog.NoLevel {
			e := entry{level: level, text: text, json: true}
			for _, key := range slices.Sorted(maps.Keys(object)) {
				if !strings.HasPrefix(key, "@") {
					e.values = append(e.values, key, object[key])
				}
			}
			return e
		}
	}
	e := entry{level: hclog.Debug, text: string(line)}
	for i, word := range strings.Fields(e.text) {
		if level, ok := levels[word]; ok {
			_, e.text, _ = strings.Cut(e.text, word)
			e.level, e.text = level, strings.TrimSpace(e.text)
		}
		if i == 1 { // a level after the second field is part of the text
			break
		}
	}
	return e
}
