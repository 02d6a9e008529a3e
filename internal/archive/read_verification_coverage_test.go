package archive

import (
	"maps"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestSampledFindsPartialReadBacks(t *testing.T) {
	a := open(t)
	want := map[int64]record.Coverage{}
	for _, c := range []struct {
		result record.Result
		detail string
		want   record.Coverage
	}{
		{record.Held, "checked 210,000 of 210,000 values, and 0 of 1 prefixes for extra keys", record.Coverage{}},
		{record.Undecided, "checked 1,000 of 210,000 values: /t/1 could not be read", record.Coverage{Checked: 1000, Of: 210_000}},
		{record.Undecided, "sessions have expired, and ephemeral keys with them", record.Coverage{}},
		{record.Held, "1000 keys have the value that was acknowledged last (chosen from 3.12 % of all), and 0 counts of keys are right", record.Coverage{Checked: 1000}},
	} {
		w, err := begin(t.Context(), a, 2, testPhases)
		if err == nil {
			_, err = writeLoad(w, 2, len(testPhases), 1, 5)
		}
		if err == nil {
			err = w.Verdict(record.Verdict{Phase: "create", Property: "read-back", Result: c.result, Detail: c.detail})
		}
		if err == nil {
			err = w.Finish(t.Context(), record.Complete, "")
		}
		if err != nil {
			t.Fatal(err)
		}
		if c.want.Checked > 0 {
			want[w.ID()] = c.want
		}
	}
	if got, err := a.Sampled(t.Context()); err != nil || !maps.Equal(got, want) {
		t.Errorf("%v, %v; want %v", got, err, want)
	}
}
