package workload

import "testing"

func TestTimeoutAndLargeDataAreCheckedAndHashed(t *testing.T) {
	const rest = "\nname: w\nversion: 1\nsummary: s\nsource: t\nkeys: {space: thread}\nvalues: {size: 8}\nphases: [{name: p, mix: {put: 1}, ops: 1}]\n"
	hashes := map[string]bool{}
	for field, valid := range map[string]bool{
		"":                 true,
		"timeout: 2 min":   true,
		"large-data: true": true,
		"timeout: 0s":      false,
		"timeout: 30":      false,
		"large-data: 5GB":  false,
	} {
		d, err := Parse("w.yaml", []byte(field+rest))
		if (err == nil) != valid {
			t.Fatalf("%q: error %v", field, err)
		}
		if valid {
			hashes[d.SHA256()] = true
		}
	}
	if len(hashes) != 3 {
		t.Errorf("three different workloads have %d hashes", len(hashes))
	}
}
