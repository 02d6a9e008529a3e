package client

import (
	"context"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// keys holds the successive values of each key. The last value stays.
type keys map[string][]string

func (k keys) Get(_ context.Context, key []byte) ([]byte, error) {
	values := k[string(key)]
	if len(values) > 1 {
		k[string(key)] = values[1:]
	}
	return []byte(values[0]), nil
}

func (k keys) List(context.Context, []byte) ([]string, error) {
	return slices.Sorted(maps.Keys(k)), nil
}

func TestOnlyAValidHeartbeatShowsADeadRun(t *testing.T) {
	const (
		old     = "/benchctl/17-6953a1b2"
		current = "/benchctl/17-6953a1b20c4e77d1"
		future  = "/benchctl/2024-deadbeef"
	)
	nth := func(directory string, n int64) string { return string(protocol.HeartbeatValue(directory, n)) }
	for name, c := range map[string]struct {
		directory string
		values    []string
		want      LeftoverState
	}{
		"dead":                      {current, []string{nth(current, 3)}, LeftoverDead},
		"live":                      {current, []string{nth(current, 3), nth(current, 4)}, LeftoverLive},
		"wrong clock":               {future, []string{nth(future, 3)}, LeftoverDead},
		"earlier release":           {old, []string{"3"}, LeftoverDead},
		"earlier release, live":     {old, []string{"3", "4"}, LeftoverLive},
		"earlier plugin":            {current, []string{"3"}, LeftoverDead},
		"copy of another run":       {current, []string{nth(old, 3)}, LeftoverUnknown},
		"foreign text":              {old, []string{"alive"}, LeftoverUnknown},
		"foreign text that changes": {old, []string{"a", "b"}, LeftoverLive},
		"empty":                     {old, []string{""}, LeftoverUnknown},
		"Unix time":                 {old, []string{"1767000000"}, LeftoverUnknown},
		"counter below a hash":      {future, []string{"3"}, LeftoverUnknown},
		"counter below a date":      {"/benchctl/1-20260101", []string{"3"}, LeftoverUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)))
				cluster := keys{c.directory + protocol.HeartbeatKey: c.values}
				runs, err := ListLeftovers(t.Context(), cluster, driver.Setup{})
				if err == nil {
					err = LeftoverWatch(t.Context(), cluster, runs)
				}
				if err != nil || !slices.Equal(runs, []Leftover{{c.directory, 1, c.want}}) {
					t.Errorf("got %v, %v; want the state %s", runs, err, c.want)
				}
			})
		})
	}
}
