package runner

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/host/kube"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

func TestPodsOfARerunStayInTheirContext(t *testing.T) {
	dir := t.TempDir()
	err := os.WriteFile(filepath.Join(dir, "kubectl"), []byte("#!/bin/sh\nprintf 'production\\nshop'\n"), 0o700)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	origin := &design.Origin{Experiment: 1}
	staging := design.Kube{Context: "staging", Namespace: "bench", Image: "debian"}
	for name, c := range map[string]struct {
		flags kube.Options
		terms design.Terms
		want  *design.Kube // nil if the experiment is rejected
	}{
		"new":      {kube.Options{Image: "alpine"}, design.Terms{}, &design.Kube{Context: "production", Namespace: "shop", Image: "alpine"}},
		"archived": {kube.Options{}, design.Terms{RerunOf: origin, Kube: &staging}, &staging},
		"moved":    {kube.Options{Context: "lab"}, design.Terms{RerunOf: origin, Kube: &staging}, &design.Kube{Context: "lab", Namespace: "bench", Image: "debian"}},
		"unknown":  {kube.Options{Image: "alpine"}, design.Terms{RerunOf: origin}, nil},
		"named":    {kube.Options{Context: "lab"}, design.Terms{RerunOf: origin}, &design.Kube{Context: "lab", Namespace: "shop"}},
	} {
		spec := experiment.Spec{Terms: c.terms, Setups: []experiment.Setup{{NodeHosts: []string{"kube:3"}}}}
		r, spec, err := Runner{Kube: c.flags}.withKube(t.Context(), spec)
		switch {
		case c.want == nil:
			if !errors.Is(err, ErrUnknownContext) {
				t.Errorf("%s: got %v, want a rejection", name, err)
			}
		case err != nil:
			t.Errorf("%s: %v", name, err)
		case *spec.Kube != *c.want || r.Kube.Context != c.want.Context || r.Kube.Namespace != c.want.Namespace:
			t.Errorf("%s: archived %+v and used %+v, want %+v", name, spec.Kube, r.Kube, c.want)
		}
	}
}
