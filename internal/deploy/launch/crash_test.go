package launch

import (
	"os"
	"strings"
	"testing"
)

func TestTraceSummary(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	for cause, output := range map[string]string{
		"fatal error: out of memory": "starting\nfatal error: out of memory\n\n" + strings.Repeat("goroutine 7 [select]:\nmain.f()\n", 100),
		"KeyError: 'x'":              pythonTrace + "\n  File \"p.py\", line 1\n    d['x']\nKeyError: 'x'\n",
		`Exception in thread "main" java.lang.OutOfMemoryError`: "Exception in thread \"main\" java.lang.OutOfMemoryError\n\tat Main.main\n",
	} {
		var crash trace
		last := &tail{}
		for line := range strings.Lines(output) {
			line = strings.TrimSuffix(line, "\n")
			crash.take(line, last)
			last.keep([]byte(line))
		}
		path, ok := strings.CutPrefix(crash.summary("s"), cause+"; the stack trace is in ")
		if saved, err := os.ReadFile(path); !ok || string(saved) != output {
			t.Errorf("%s: summary %q, saved %q, %v", cause, crash.summary("s"), saved, err)
		}
	}
}
