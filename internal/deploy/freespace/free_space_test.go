package freespace

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
)

func TestWatch(t *testing.T) {
	const mib, gib, many = 1 << 20, 1 << 30, 1 << 20
	for name, c := range map[string]struct {
		readings          []Reading
		exhausted, scarce bool
	}{
		"plenty":               {[]Reading{{10 * gib, many}, {9 * gib, many}}, false, false},
		"full":                 {[]Reading{{gib, many}, {0, many}}, true, true},
		"freed at the exit":    {[]Reading{{gib, many}, {0, many}, {gib, many}}, true, true},
		"failed preallocation": {[]Reading{{60 * mib, many}, {60 * mib, many}}, false, true},
		"full in between":      {[]Reading{{2 * gib, many}, {gib / 2, many}, {2 * gib, many}}, false, true},
		"no inodes":            {[]Reading{{gib, 100}, {gib, 0}}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				left := c.readings
				low := Watch(ctx, "/data", func(context.Context) (Reading, error) {
					r := left[0]
					left = left[1:]
					if len(left) == 1 { // only the final reading sees it
						cancel()
					}
					return r, nil
				})
				if low.Exhausted() != c.exhausted || low.Scarce() != c.scarce || low.Err != nil || len(left) > 0 {
					t.Errorf("%+v: exhausted %t, scarce %t", low, low.Exhausted(), low.Scarce())
				}
			})
		})
	}
}

func TestAnUnreadableFileSystemIsUnknown(t *testing.T) {
	low := Watch(t.Context(), "/data", func(context.Context) (Reading, error) { return Reading{}, errors.ErrUnsupported })
	if low.Exhausted() || low.Scarce() || low.Err == nil {
		t.Errorf("%+v", low)
	}
	if _, err := Here(t.TempDir() + "/missing"); err == nil {
		t.Error("a missing directory was read")
	}
}
