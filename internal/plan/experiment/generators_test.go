package experiment_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/plan/experiment"
)

func TestOnlySeveralGeneratorsNeedACoordinator(t *testing.T) {
	for want, cases := range map[bool][][]string{
		false: {nil, {experiment.Local}, {"ssh:load"}, {"ssh:2"}, {"kube:1"}, {"kube:1:load"}},
		true:  {{experiment.Local, experiment.Local}, {"ssh:a", "ssh:b"}, {"kube:2"}, {"kube:3:load"}},
	} {
		for _, hosts := range cases {
			if got := experiment.NeedsCoordinator(hosts); got != want {
				t.Errorf("%q: got %t", hosts, got)
			}
		}
	}
}
