package web_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/app/web"
	"github.com/benchctl/benchctl/internal/archive"
)

// The next server at an address may show another archive, whose runs have the same numbers.
func TestABrowserKeepsNoPicture(t *testing.T) {
	h := served(t, "")
	for _, path := range []string{"/runs/1/throughput.svg", "/files/timeline.svg?run=1", "/runs"} {
		w := get(h, "http://localhost"+path)
		if policy := w.Header().Get("Cache-Control"); w.Code != http.StatusOK || policy != "no-cache" || w.Header().Get("Last-Modified") != "" {
			t.Errorf("%s: %d, %v", path, w.Code, w.Header())
		}
	}
}

func TestPluginsOfImportedRuns(t *testing.T) {
	h := shown(t, imported(t, "store,op,throughput\na,get,5\nb,get,6\n"), "")
	if said := text(get(h, "http://localhost/plugins").Body); !strings.Contains(said, "only imported results, from 2 runs") {
		t.Error(said)
	}
}

func TestAwaitsTheArchive(t *testing.T) {
	file := filepath.Join(t.TempDir(), "later.db")
	s := &web.Server{Commands: commands{}}
	h := s.Await(t.Context(), file, func() (*archive.Archive, error) {
		from, err := archive.OpenReadOnly(t.Context(), file)
		if err == nil {
			t.Cleanup(func() { _ = from.Close() })
		}
		return from, err
	})
	w := get(h, "http://localhost/runs/1")
	if said := text(w.Body); w.Header().Get("Refresh") != "2; url=../live" || !strings.Contains(said, "--archive "+file) {
		t.Errorf("%v: %s", w.Header(), said)
	}
	if w := get(h, "http://other.example/"); w.Code != http.StatusMisdirectedRequest {
		t.Errorf("an unknown host name gets %d", w.Code)
	}
	if _, err := os.Stat(file); err == nil {
		t.Fatal("the server has created the archive")
	}
	if err := os.Rename(copied(t, "schema7.db"), file); err != nil {
		t.Fatal(err)
	}
	w = get(h, "http://localhost/runs/1")
	if w.Header().Get("Refresh") != "" || !strings.Contains(w.Body.String(), "<h1>Run 1</h1>") {
		t.Errorf("%v: %s", w.Header(), text(w.Body))
	}
}
