package quota

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestLimitOnMemoryCountsOnlyIfTheMemoryExists(t *testing.T) {
	heap := &driver.Space{Used: 10 * mib, Limit: 750 * mib, Estimated: true} // of 1,000 MiB
	nearlyFull := &driver.Space{Used: 670 * mib, Limit: 750 * mib, Estimated: true}
	onlyUsage := &driver.Space{Used: 10 * mib}
	published := &driver.Space{Used: 10 * mib, Limit: 1000 * mib}
	inMemory := &driver.Space{Used: 10 * mib, Limit: 1000 * mib, Setting: "max_memory"}
	for name, c := range map[string]struct {
		store    string
		space    *driver.Space
		stated   string
		room     int64 // in MiB
		rejected bool
	}{
		"published heap":               {store: "zookeeper", space: heap, room: 16},
		"published heap that fits":     {store: "zookeeper", space: heap, stated: "memory-limit=1300m", room: 665},
		"published heap too large":     {store: "zookeeper", space: heap, stated: "memory-limit=384m", room: 16, rejected: true},
		"no memory for the JVM itself": {store: "zookeeper", space: heap, stated: "memory-limit=1g", room: 16, rejected: true},
		"understated heap":             {store: "zookeeper", space: heap, stated: "heap=200m,memory-limit=384m", room: 16, rejected: true},
		"nearly full heap":             {store: "zookeeper", space: nearlyFull, room: 5},
		"another store's memory":       {store: "zookeeper", space: heap, stated: "unused-memory=20g", room: 16},
		"stated heap":                  {store: "zookeeper", stated: "heap=900m,used-heap=80m", room: 16},
		"stated heap, known usage":     {store: "zookeeper", space: onlyUsage, stated: "heap=900m", room: 16},
		"stated heap that fits":        {store: "zookeeper", stated: "heap=900m,used-heap=80m,memory-limit=2g", room: 200},
		"stated heap too large":        {store: "zookeeper", stated: "heap=900m,used-heap=80m,memory-limit=384m", room: 16, rejected: true},
		"memory without a heap":        {store: "zookeeper", stated: "memory-limit=20g", room: 16},
		"maxmemory":                    {store: "redis", space: published, room: 48},
		"maxmemory that fits":          {store: "redis", space: published, stated: "unused-memory=4g", room: 890},
		"maxmemory too large":          {store: "redis", space: published, stated: "unused-memory=300m", room: 150},
		"stated maxmemory":             {store: "redis", stated: "maxmemory=1000m,used-maxmemory=100m", room: 48},
		"stated maxmemory that fits":   {store: "redis", stated: "maxmemory=1000m,used-maxmemory=100m,unused-memory=4g", room: 350},
		"bucket in memory":             {store: "nats", space: inMemory, room: 48},
		"bucket in memory that fits":   {store: "nats", space: inMemory, stated: "unused-memory=4g", room: 890},
		"bucket on disk":               {store: "nats", space: published, room: 890},
		"quota on disk":                {store: "etcd", space: published, stated: "heap=1g,memory-limit=384m", room: 890},
	} {
		t.Run(name, func(t *testing.T) {
			var named map[string]int64
			if c.stated != "" {
				var err error
				named, err = ParseNamed(c.stated)
				if err != nil {
					t.Fatal(err)
				}
			}
			if room := Plan(c.store, c.space, Statement{Named: named}).Room(c.space); room != c.room*mib {
				t.Errorf("room for %d bytes, want %d MiB", room, c.room)
			}
			if err := ResourceOf(c.store, c.space).CheckMemory(c.space, named); (err != nil) != c.rejected {
				t.Errorf("CheckMemory returned %v", err)
			}
		})
	}
}

func TestAdviceAsksForTheMemory(t *testing.T) {
	published := &driver.Space{Limit: 1000 * mib}
	for _, c := range []struct {
		store     string
		space     *driver.Space
		want      string
		whitelist bool
	}{
		{"zookeeper", nil, "heap=SIZE,used-heap=SIZE,memory-limit=SIZE", true},
		{"zookeeper", &driver.Space{}, "heap=SIZE,memory-limit=SIZE", true},
		{"zookeeper", published, "memory-limit=SIZE", false},
		{"redis", nil, "maxmemory=SIZE,used-maxmemory=SIZE,unused-memory=SIZE", false},
		{"redis", published, "unused-memory=SIZE", false},
		{"redis", &driver.Space{Unlimited: true}, "unused-memory=SIZE", false},
	} {
		advice := ResourceOf(c.store, c.space).Advice(c.space)
		if !strings.HasPrefix(advice, c.want+" ") || strings.Contains(advice, "4lw.commands.whitelist") != c.whitelist {
			t.Errorf("%s with %+v: %s", c.store, c.space, advice)
		}
	}
}

func TestMemoryRiskLastsUntilBothSizesAreKnown(t *testing.T) {
	published := &driver.Space{Used: 10 * mib, Limit: 750 * mib, Estimated: true}
	for name, c := range map[string]struct {
		store string
		space *driver.Space
		named map[string]int64
		warns bool
	}{
		"nothing is known":      {"zookeeper", nil, nil, true},
		"only the heap":         {"zookeeper", published, nil, true},
		"only the memory":       {"zookeeper", nil, map[string]int64{"memory-limit": 4000 * mib}, true},
		"a published heap fits": {"zookeeper", published, map[string]int64{"memory-limit": 4000 * mib}, false},
		"a stated heap fits":    {"zookeeper", nil, map[string]int64{"heap": 1000 * mib, "memory-limit": 4000 * mib}, false},
		"no Java heap":          {"redis", nil, nil, false},
	} {
		if risk := ResourceOf(c.store, c.space).MemoryRisk(c.space, c.named); (risk != "") != c.warns {
			t.Errorf("%s: %q", name, risk)
		}
	}
}
