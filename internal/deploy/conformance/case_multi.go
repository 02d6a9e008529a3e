package conformance

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
)

func multi(t *trial) (string, string) {
	s, other := t.session(), t.session()
	keys := t.numbered(s, 4, "0")
	created := t.key("new/a")
	absent := t.key("absent")
	steps := []driver.Step{
		{Kind: driver.StepSet, Key: keys[0], Value: []byte("set")},
		{Kind: driver.StepCreate, Key: created, Value: []byte("created")},
		{Kind: driver.StepDelete, Key: keys[1]},
		{Kind: driver.StepCheck, Key: keys[2]},
	}
	for _, failing := range []struct {
		name string
		step driver.Step
		want error
	}{
		{"creates a present key", driver.Step{Kind: driver.StepCreate, Key: keys[3]}, driver.ErrExists},
		{"sets an absent key", driver.Step{Kind: driver.StepSet, Key: absent}, driver.ErrNotFound},
		{"deletes an absent key", driver.Step{Kind: driver.StepDelete, Key: absent}, driver.ErrNotFound},
		{"checks an absent key", driver.Step{Kind: driver.StepCheck, Key: absent}, driver.ErrNotFound},
	} {
		what := "a multi that " + failing.name
		t.want(what, s.Multi(t.ctx, append(slices.Clone(steps), failing.step)), failing.want)
		t.current(other)
		for _, key := range keys {
			t.reads(other, key, "0", what)
		}
		t.wantAbsent(other, created, what)
		t.wantAbsent(other, absent, what)
	}
	t.must("multi", s.Multi(t.ctx, steps))
	t.must("multi of one check", other.Multi(t.ctx, []driver.Step{{Kind: driver.StepCheck, Key: created}}))
	t.reads(other, keys[0], "set", "a multi")
	t.reads(other, created, "created", "a multi")
	t.wantAbsent(other, keys[1], "a multi")
	t.reads(other, keys[2], "0", "a multi")
	return "executes all steps or none", ""
}
