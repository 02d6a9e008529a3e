package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestARestartStartsNoReaper(t *testing.T) {
	for name, keep := range map[string]bool{"removed directory": false, "kept directory": true} {
		t.Run(name, func(t *testing.T) {
			h := NewLocal(About{})
			defer h.Close()
			dir, err := h.MakeFolder(t.Context(), Folder{In: t.TempDir(), Name: "node", Keep: keep})
			if err != nil {
				t.Fatal(err)
			}
			log := filepath.Join(dir, "node.log")
			for _, status := range []string{"3", "4"} {
				p, err := h.Start(t.Context(), Command{Args: []string{"sh", "-c", "echo $PPID; setsid sleep 600 & exit " + status}, Dir: dir, Log: log, Tree: true})
				if err != nil {
					t.Fatal(err)
				}
				<-p.Ended()
				if p.How() != "exit status "+status {
					t.Errorf("got %s, want the status %s", p.How(), status)
				}
			}
			logged, err := os.ReadFile(log)
			parents := strings.Fields(string(logged))
			if err != nil || len(parents) != 2 || parents[0] != parents[1] {
				t.Fatalf("the parents were %q: %v", parents, err)
			}
			h.Close()
			if _, err := os.Stat("/proc/" + parents[0]); err == nil {
				t.Error("the reaper outlived its host")
			}
		})
	}
}
