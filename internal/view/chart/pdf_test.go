package chart

import (
	"bytes"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
)

func TestPDFsAreReproducible(t *testing.T) {
	f := Figure{
		Title:  "A bold title",
		Series: []Series{{Words: []string{"etcd"}}},
		Panels: []Panel{{Groups: []string{"get"}, Marks: []Mark{Bars{Estimates: Estimates{{stats.Estimate{Value: 7, N: 1}}}}}}},
	}
	for name, render := range map[string]func(io.Writer) error{
		"chart": func(w io.Writer) error { return f.Render(w, PDF, Page) },
		"deck":  func(w io.Writer) error { return RenderDeck(w, "Review", []Figure{f, f}) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				files := map[string]bool{}
				for range 24 { // a small map mostly iterates in the same order
					var file bytes.Buffer
					err := render(&file)
					if err != nil {
						t.Fatal(err)
					}
					files[file.String()] = true
					time.Sleep(time.Hour)
				}
				if len(files) != 1 {
					t.Errorf("got %d different files, want 1", len(files))
				}
			})
		})
	}
}
