package launch_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/launch"
	"github.com/benchctl/benchctl/core/sample"
)

// These variables change the handmade plugin, which checks dates as the plugins of all releases do.
const (
	clockVariable    = "HANDMADE_CLOCK"    // the offset of its clock
	announceVariable = "HANDMADE_ANNOUNCE" // "another" or "no" certificate
)

func TestPluginWithAnotherClock(t *testing.T) {
	for _, offset := range []string{"1m", "-1m", "13h", "-13h", "-87600h"} {
		t.Run(offset, func(t *testing.T) {
			t.Setenv("TMPDIR", t.TempDir())
			h, _ := other(t)
			p := launched(t, "handmade", launch.Options{Host: h, Env: map[string]string{clockVariable: offset}})
			s := &sink{}
			err := p.Run(t.Context(), bareRequest(t, 1), s)
			if s.samples != sample.MaxCount {
				t.Errorf("%d samples, %v", s.samples, err)
			}
		})
	}
}

func TestPluginMustHoldTheAnnouncedCertificate(t *testing.T) {
	for announce, want := range map[string]string{"another": "unknown authority", "no": "announced no certificate"} {
		t.Run(announce, func(t *testing.T) {
			t.Setenv("TMPDIR", t.TempDir())
			options := launch.Options{Env: map[string]string{announceVariable: announce}}
			p, err := launch.Launch(t.Context(), "handmade", binary(t, "benchctl-plugin-handmade"), options)
			if err == nil {
				defer p.Close()
				_, err = p.Describe(t.Context())
			}
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%v; want %q", err, want)
			}
		})
	}
}
