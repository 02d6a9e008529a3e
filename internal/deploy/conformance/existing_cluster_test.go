package conformance_test

import (
	"context"
	"errors"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/model/load"
)

// inspected is a correct driver whose cluster gives certain answers. A nil answer is an error.
type inspected struct {
	driver.Driver
	otherData *bool
	space     *driver.Space
}

func (i inspected) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	store, err := i.Driver.Open(ctx, setup)
	return inspectedStore{store, i}, err
}

type inspectedStore struct {
	driver.Store
	answers inspected
}

func answerOf[T any](answer *T) (none T, err error) {
	if answer == nil {
		return none, errors.New("permission denied")
	}
	return *answer, nil
}

func (s inspectedStore) HoldsOtherData(context.Context) (bool, error) {
	return answerOf(s.answers.otherData)
}

func (s inspectedStore) Space(context.Context) (driver.Space, error) {
	return answerOf(s.answers.space)
}

// WriteCost makes the largest value cost more than may be written to a cluster of unknown size.
func (inspectedStore) WriteCost() driver.WriteCost {
	return driver.WriteCost{Copies: 1, RecentCopies: 4 << 20 / wholeLargest}
}

func TestCasesSpareAnExistingCluster(t *testing.T) {
	t.Parallel()
	const passed, skipped = conformance.Passed, conformance.Skipped
	for name, c := range map[string]struct {
		cluster inspected
		allow   []load.Effect
		tried   string
		want    conformance.Verdict
	}{
		"other data":           {inspected{otherData: new(true)}, nil, "compact-history", skipped},
		"cannot tell":          {inspected{}, nil, "compact-history", skipped},
		"another effect":       {inspected{}, []load.Effect{load.EffectSnapshot}, "compact-history", skipped},
		"consent":              {inspected{otherData: new(true)}, []load.Effect{load.EffectCompaction}, "compact-history", passed},
		"only benchctl's keys": {inspected{otherData: new(false)}, nil, "compact-history", passed},

		"unknown space, small values": {inspected{}, nil, "create", passed},
		"unknown space":               {inspected{}, nil, "values", skipped},
		"unknown limit":               {inspected{space: &driver.Space{Used: 1}}, nil, "values", skipped},
		"no limit":                    {inspected{space: &driver.Space{Unlimited: true}}, nil, "values", passed},
		"enough space":                {inspected{space: &driver.Space{Used: 70 << 20, Limit: 100 << 20}}, nil, "values", passed},
		"little space":                {inspected{space: &driver.Space{Used: 76 << 20, Limit: 100 << 20}}, nil, "values", skipped},
		"nearly full":                 {inspected{space: &driver.Space{Used: 90 << 20, Limit: 100 << 20}}, nil, "create", skipped},
	} {
		t.Run(name, func(t *testing.T) {
			c.cluster.Driver = wholeDriver("")
			setup := drivertest.Deploy(t, c.cluster, driver.Setup{External: true, Endpoints: []string{"fake:1"}}).Setup
			suite, err := conformance.Begin(t.Context(), conformance.Subject{Plugin: drivertest.Serve(t, c.cluster), Setup: setup, Allow: c.allow})
			if err != nil {
				t.Fatal(err)
			}
			if got := suite.Try(t.Context(), c.tried); got.Verdict != c.want || got.Verdict == skipped && got.Detail == "" {
				t.Errorf("%+v, want %s", got, c.want)
			}
		})
	}
}
