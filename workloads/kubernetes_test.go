package workloads

import (
	"slices"
	"strconv"
	"testing"

	"github.com/benchctl/benchctl/internal/model/load"
)

// kubernetesLoad returns a version's load for a cluster, and its measured phase.
func kubernetesLoad(t *testing.T, ref, cluster string) (*load.Load, load.Phase) {
	t.Helper()
	d, err := Find(ref)
	if err != nil {
		t.Fatal(err)
	}
	l, _, err := d.Bind(map[string]string{"cluster": cluster})
	if err != nil {
		t.Fatal(err)
	}
	return l, l.Phases[len(l.Phases)-1]
}

func TestKubernetesPresetsKeepTheirRates(t *testing.T) {
	for preset, nodes := range map[string]string{"small": "50", "medium": "250", "large": "1000"} {
		_, before := kubernetesLoad(t, "kubernetes@1", preset)
		for _, cluster := range []string{preset, nodes} {
			_, now := kubernetesLoad(t, "kubernetes@2", cluster)
			if !slices.EqualFunc(before.Groups, now.Groups, func(a, b load.Phase) bool { return a.Name == b.Name && a.Rate == b.Rate }) {
				t.Errorf("%s: groups %+v, want the rates of %+v", cluster, now.Groups, before.Groups)
			}
		}
	}
}

// The targets need enough samples in a phase of 12 s, and enough threads not to limit the rate.
func TestKubernetesTargetsCanBeJudgedAtEverySize(t *testing.T) {
	samples := map[string]float64{"leases": 20, "pods": 400, "gets": 20, "lists": 2}
	for _, nodes := range []int{25, 26, 51, 100, 400, 999, 5000, 15000} {
		l, phase := kubernetesLoad(t, "kubernetes@2", strconv.Itoa(nodes))
		if err := l.Validate(); err != nil {
			t.Errorf("%d nodes: %v", nodes, err)
		}
		if !slices.Contains(l.Features(), load.FeatureConnection) {
			t.Errorf("%d nodes: features %v", nodes, l.Features())
		}
		if _, fills := l.Phases[0].Of("pods"); fills {
			t.Errorf("%d nodes: the concurrency of the fill grows with the cluster", nodes)
		}
		for _, g := range l.Groups {
			own, _ := phase.Of(g.Name)
			if 12*own.Rate < samples[g.Name] || own.Rate > 4*float64(g.Threads) {
				t.Errorf("%d nodes: group %s has %v requests/s on %d threads", nodes, g.Name, own.Rate, g.Threads)
			}
		}
	}
}
