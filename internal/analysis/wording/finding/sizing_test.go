package finding

import "testing"

func TestTellsHeadroom(t *testing.T) {
	for name, c := range map[string]struct {
		passed, missed *float64
		machine, want  bool
	}{
		"unknown":                 {},
		"only the load passed":    {passed: new(1.0)},
		"only the load failed":    {missed: new(1.0)},
		"the test bed ended it":   {passed: new(2.0), machine: true},
		"twice the load failed":   {passed: new(1.0), missed: new(2.0), want: true},
		"the highest step passed": {passed: new(4.0), want: true},
		"the lowest step failed":  {missed: new(0.25), want: true},
	} {
		got := TellsHeadroom(c.passed, c.missed, c.machine)
		if got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
