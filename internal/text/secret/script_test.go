package secret

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/text/escape"
)

func TestBuildScript(t *testing.T) {
	for script, want := range map[string]string{
		`TOKEN=PW make`:                          `TOKEN=(secret) make`,
		`export NPM_TOKEN=PW; echo "$NPM_TOKEN"`: `export NPM_TOKEN=(secret); echo "$NPM_TOKEN"`,
		`cd x&&(API_KEY='PW' make)|tee log`:      `cd x&&(API_KEY=(secret) make)|tee log`,
		"A=1 TOKEN=\"PW\"\nmake":                 "A=1 TOKEN=(secret)\nmake",
		`login --password PW&&make`:              `login --password (secret)&&make`,
		`sh -ec 'TOKEN=PW make'`:                 `sh -ec 'TOKEN=(secret) make'`,
		`TOKEN=${TOKEN:-PW} make`:                `TOKEN=(secret) make`,
		`GOPROXY=https://me:PW@example.com make`: `GOPROXY=https://me:(secret)@example.com make`,
		`TOKEN=$OTHER make`:                      `TOKEN=$OTHER make`,
		`TOKEN=$(cat file) make`:                 `TOKEN=$(cat file) make`,
		`./configure --with-token; make`:         `./configure --with-token; make`,
	} {
		s := new(Set)
		if got := s.Args([]string{"--build", script, "--build=" + script}); got[1] != want || got[2] != "--build="+want {
			t.Errorf("%s: got %q", script, got)
		}
		if !strings.Contains(script, "PW") {
			continue
		}
		if line := "benchctl bisect --build " + escape.Shell(want); s.Hide(line) != line || s.Command(line) != line {
			t.Errorf("%s: masked again as %s and %s", script, s.Hide(line), s.Command(line))
		}
		if got := OfScript(script, nil).HideKnown("make failed for PW"); got != "make failed for "+Mask {
			t.Errorf("%s: the output is %q", script, got)
		}
	}
}
