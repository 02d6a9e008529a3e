package hardware

import (
	"math"
	"testing"
)

func TestStillRises(t *testing.T) {
	for name, c := range map[string]struct {
		gain   float64
		limits []Limit
		want   bool
	}{
		"unknown evidence":         {2, []Limit{Unknown, Unknown, Unknown}, true},
		"waits for the disk":       {2, []Limit{Disk, Disk, Network}, true},
		"one saturated run":        {2, []Limit{CPU, Unknown, Unknown}, true},
		"saturated cores":          {1.85, []Limit{CPU, CPU, Unknown}, false},
		"cores and load generator": {2, []Limit{CPU, Generator, Unknown, Unknown}, false},
		"flat":                     {1.2, []Limit{Unknown}, false},
		"no gain is known":         {math.NaN(), []Limit{Unknown}, false},
		"no runs":                  {2, nil, false},
	} {
		if got := StillRises(c.gain, c.limits); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestGeneratorExplains(t *testing.T) {
	unknown := math.NaN()
	for name, c := range map[string]struct {
		faster, slower Usage
		want           bool
	}{
		"equal servers":             {Usage{150, 0.3, 0.9}, Usage{100, 0.5, 0.9}, true},
		"equal clients":             {Usage{150, 0.3, 0.9}, Usage{100, 0.2, 0.9}, false},
		"both are twice as costly":  {Usage{200, 0.3, 0.9}, Usage{100, 0.3, 0.9}, false},
		"a saturated generator":     {Usage{200, 0.95, 0.95}, Usage{100, 0.95, 0.95}, true},
		"CPU time is not the limit": {Usage{150, 0.1, unknown}, Usage{100, 0.3, unknown}, false},
		"an unknown client":         {Usage{150, unknown, 0.9}, Usage{100, 0.5, 0.9}, false},
		"a client without CPU time": {Usage{150, 0, 0.9}, Usage{100, 0.5, 0.9}, false},
	} {
		if _, got := GeneratorExplains(c.faster, c.slower); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
