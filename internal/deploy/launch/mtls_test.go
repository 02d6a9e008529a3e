package launch_test

import (
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/launch"
)

// These variables change the handmade plugin, which checks dates as the plugins of all releases do.
const (
	clockVariable    = "HANDMADE_CLOCK"    // the offset of its clock
	announceVariable = "HANDMADE_ANNOUNCE" // "another" or "no" certificate
)

func TestPluginWithAnotherClock(t *testing.T) {
	for _, offset := range []string{"13h", "-87600h"} {
		t.Run(offset, func(t *testing.T) {
			t.Setenv("TMPDIR", t.TempDir())
			h, _ := other(t)
			p := launched(t, "handmade", launch.Options{Host: h, Env: map[string]string{clockVariable: offset}})
			defer syscall.Kill(p.PID(), syscall.SIGKILL) // it would ignore the request to exit
			s := &sink{}
			err := p.Run(t.Context(), bareRequest(t, 1), s)
			if s.samples != sample.MaxCount {
				t.Errorf("%d samples, %v", s.samples, err)
			}
		})
	}
}

func TestPluginMustHoldTheAnnouncedCertificate(t *testing.T) {
	launch.AwaitCrashes(t, time.Millisecond)
	for announce, want := range map[string]string{"another": "unknown authority", "no": "announced no certificate"} {
		t.Run(announce, func(t *testing.T) {
			t.Setenv("TMPDIR", t.TempDir())
			options := launch.Options{Env: map[string]string{announceVariable: announce}}
			p, err := launch.Launch(t.Context(), "handmade", binary(t, "benchctl-plugin-handmade"), options)
			if err == nil {
				defer p.Close()
				defer syscall.Kill(p.PID(), syscall.SIGKILL)
				_, err = p.Describe(t.Context())
			}
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%v; want %q", err, want)
			}
		})
	}
}
