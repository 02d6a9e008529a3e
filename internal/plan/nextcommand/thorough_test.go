package nextcommand

import "testing"

func TestThoroughIsAdvisedOnlyIfItMeasuresForLonger(t *testing.T) {
	const quick = "benchctl suite run sizing --require 'p99<50ms'"
	for command, want := range map[string]string{
		quick:                          quick + " --thorough",
		quick + " --thorough":          "",
		quick + " --duration 5s":       "",
		quick + " --param duration=5s": "",
		"benchctl run sizing.yaml":     "",
	} {
		if got := Thorough(command); got != want {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
}
