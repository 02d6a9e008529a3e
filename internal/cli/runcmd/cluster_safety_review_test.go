package runcmd

import (
	"bytes"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
)

func TestNoticeTakesTwoLinesOncePerCommand(t *testing.T) {
	budget := quota.Policy{Budget: 16 << 20}
	limit := quota.Policy{Limit: 100 << 20}
	for name, c := range map[string]struct {
		notice quota.Notice
		want   string
	}{
		"no risk":           {quota.Notice{Policy: limit}, ""},
		"history":           {quota.Notice{Policy: limit, KeepsSpace: true}, "90.0 MiB"},
		"budget":            {quota.Notice{Policy: budget}, "16.0 MiB"},
		"budget, history":   {quota.Notice{Policy: budget, KeepsSpace: true}, "keep their space"},
		"heap":              {quota.Notice{Policy: budget, MemoryRisk: true}, "can kill"},
		"heap with a limit": {quota.Notice{Policy: limit, MemoryRisk: true}, "can kill"},
		"incomplete sizes":  {quota.Notice{Policy: budget, SizesIgnored: true}, "did not raise"},
	} {
		t.Run(name, func(t *testing.T) {
			var out bytes.Buffer
			shared := cmdenv.NewConsole(cmdenv.NewText(&out))
			c.notice.Driver = "zookeeper"
			for range 2 {
				newProgress(shared, nil, "a.db").Notify(c.notice)
			}
			if c.want == "" && out.Len() == 0 {
				return
			}
			lines := strings.Split(strings.TrimSpace(out.String()), "\n")
			if c.want == "" || len(lines) != 2 || max(len(lines[0]), len(lines[1])) > 80 {
				t.Errorf("unexpected notice:\n%s", &out)
			}
			expectMentions(t, out.String(), c.want, "--storage-limit", "--dry-run")
		})
	}
}
