package runcmd

import (
	"maps"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/design"
)

func TestConsentFromFlags(t *testing.T) {
	for name, c := range map[string]struct {
		flags runFlags
		want  []load.Effect
	}{
		"none":                 {},
		"allow":                {runFlags{allow: []string{"snapshot", "compact"}}, []load.Effect{load.EffectCompaction, load.EffectSnapshot}},
		"fault":                {runFlags{faults: []string{"compact@1s"}}, []load.Effect{load.EffectCompaction}},
		"faults with a target": {runFlags{faults: []string{"defragment:any@1s move-leader@2s"}}, []load.Effect{load.EffectDefragmentation, load.EffectLeaderTransfer}},
		"another fault":        {runFlags{faults: []string{"delay=5ms:any@1s+1s"}}, nil},
	} {
		var terms design.Terms
		if err := c.flags.applyConsent(&terms); err != nil || !slices.Equal(terms.Allow, c.want) {
			t.Errorf("%s: allowed %v (%v), want %v", name, terms.Allow, err, c.want)
		}
	}
}

func TestNamedStorageLimits(t *testing.T) {
	for text, want := range map[string]map[string]int64{
		"quota-backend-bytes=67108864":      {"quota-backend-bytes": 64 << 20},
		"quota-backend-bytes=6.7108864e+07": {"quota-backend-bytes": 64 << 20},
		"heap=1g, used-heap=2048K":          {"heap": 1 << 30, "used-heap": 2 << 20},
		"maxmemory=64mb,used-maxmemory=0":   {"maxmemory": 64e6, "used-maxmemory": 1},
		"unused-memory=1.5Gi":               {"unused-memory": 3 << 29},
		"heap=SIZE":                         nil,
		"heap=1g,used-heap=235182":          nil,
		"heap=0":                            nil,
		"heap=-1g":                          nil,
		"heap=":                             nil,
		"heap=1g,2g":                        nil,
		"heap=1g,heap=2g":                   nil,
		"disk=1g":                           nil,
	} {
		var terms design.Terms
		err := (&runFlags{storageLimit: text}).applyConsent(&terms)
		if !maps.Equal(terms.NamedLimits, want) || (err == nil) != (want != nil) {
			t.Errorf("%s: %v, %v; want %v", text, terms.NamedLimits, err, want)
		}
	}
}
