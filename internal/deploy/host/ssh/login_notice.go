package ssh

import (
	"strings"
	"sync"
	"time"
	"unicode"
)

const (
	showOutputAfter = time.Second // a login that ends sooner has only printed a greeting
	slowLogin       = 3 * time.Second
	maxLoginOutput  = 16 << 10 // bytes
)

// notices tells the user about a login that does not finish. It may be waiting for the user to open
// a link that it has printed, as with Tailscale SSH, or its host may be dead.
type notices struct {
	host  string
	say   func(line string)
	began time.Time

	mu       sync.Mutex
	output   []byte    // of ssh, on both of its streams
	shown    int       // length of the output that has been shown
	printed  time.Time // when the first byte after that arrived
	reported bool      // the user knows that the login is pending
}

// Write collects the beginning of ssh's output.
func (n *notices) Write(p []byte) (int, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.output) == n.shown {
		n.printed = time.Now()
	}
	n.output = append(n.output, p[:min(len(p), maxLoginOutput-len(n.output))]...)
	return len(p), nil
}

// show prints the notices that are due. `prompting` means that ssh is asking the user a question.
func (n *notices) show(prompting bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if time.Since(n.printed) >= showOutputAfter {
		text, _, _ := strings.Cut(string(n.output[n.shown:]), marker)
		n.shown = len(n.output)
		for line := range strings.Lines(text) {
			words := strings.FieldsFunc(line, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
			if len(words) > 0 {
				n.say("ssh " + n.host + ": " + strings.Join(words, " "))
				n.reported = true
			}
		}
	}
	n.reported = n.reported || prompting
	if !n.reported && time.Since(n.began) >= slowLogin {
		n.say("still connecting to " + n.host)
		n.reported = true
	}
}
