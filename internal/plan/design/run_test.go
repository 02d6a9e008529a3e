package design

import "testing"

func TestACanonicalRunOmitsOnlyImpliedDefaults(t *testing.T) {
	for clients, want := range map[string]string{"": "", "spread": "", "leader": "leader"} {
		got := RunTerms{Clients: clients, Reads: "linearizable"}.Canonical()
		if got.Clients != want || got.Reads != "linearizable" {
			t.Errorf("clients %q: got clients %q and reads %q, want %q and linearizable", clients, got.Clients, got.Reads, want)
		}
	}
}
