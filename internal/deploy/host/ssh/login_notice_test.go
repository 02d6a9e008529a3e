package ssh

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestNoticesOfALogin(t *testing.T) {
	for name, c := range map[string]struct {
		output    string
		lasts     time.Duration
		prompting bool
		want      []string
	}{
		"a quick greeting":   {output: "Welcome\n", lasts: 900 * time.Millisecond},
		"a quick login":      {lasts: 2 * time.Second},
		"a link":             {output: "# Visit:\r\n\n  https://login.example/a", lasts: time.Second, want: []string{"ssh n1: # Visit:", "ssh n1: https://login.example/a"}},
		"control characters": {output: "a\x1b\ab", lasts: time.Minute, want: []string{"ssh n1: a b"}},
		"the script's reply": {output: marker + "platform Linux", lasts: 2 * time.Second},
		"a dead host":        {lasts: time.Minute, want: []string{"still connecting to n1"}},
		"a prompt":           {lasts: time.Minute, prompting: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var said []string
				n := &notices{host: "n1", say: func(line string) { said = append(said, line) }, began: time.Now()}
				n.Write([]byte(c.output))
				for time.Since(n.began) < c.lasts {
					time.Sleep(100 * time.Millisecond)
					n.show(c.prompting)
				}
				if !slices.Equal(said, c.want) {
					t.Errorf("%q, want %q", said, c.want)
				}
			})
		})
	}
}
