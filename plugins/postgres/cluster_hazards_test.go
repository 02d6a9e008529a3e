package postgres

import (
	"slices"
	"strings"
	"testing"
)

func TestAbsentStandbys(t *testing.T) {
	for name, c := range map[string]struct {
		cluster, standbyCluster string // the cluster_name of each server
		listed, connected, want string
	}{
		"CloudNativePG":                 {"db", "db", `"db-2","db-3","db-1"`, "db-2 db-3", ""},
		"CloudNativePG, primary first":  {"db", "db", "db1, db2", "db2", ""},
		"CloudNativePG, one lost":       {"db", "db", `"db-2","db-3","db-1"`, "db-2", "db-3 db-1"},
		"CloudNativePG, all lost":       {"db", "db", `"db-2"`, "", "db-2"},
		"CloudNativePG, another lost":   {"db", "db", `"db-2",backup`, "db-2", "backup"},
		"the primary knows its name":    {"pg1", "pg2", "pg1, pg2", "pg2", ""},
		"it does, and one is lost":      {"pg", "pg", "pg, pg1, pg2", "pg1", "pg2"},
		"the standbys have other names": {"pg", "pg1", "pg1, pg2", "pg1", "pg2"},
		"no cluster_name":               {"", "", "s1, s2", "s1", "s2"},
	} {
		settings := map[string]string{clusterName: c.cluster, standbyNames: "ANY 1 (" + c.listed + ")"}
		found := topology{
			primary:  serverState{name: c.cluster, settings: settings, senders: strings.Fields(c.connected)},
			standbys: []serverState{{settings: map[string]string{clusterName: c.standbyCluster}}},
		}
		if got := found.absentStandbys(); !slices.Equal(got, strings.Fields(c.want)) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
