package storename

import (
	"math/rand/v2"
	"strings"
	"testing"
)

// Views rename a text several times, and a given name may contain the name of any store.
func TestGivenNamesAreAppliedOnce(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	words := []string{"etcd", "etcd/old", "ZooKeeper", "old", "(new)", "Today,", "build old", "<b>", "Größe"}
	name := func() string { return words[random.IntN(len(words))] + " " + words[random.IntN(len(words))] }
	for range 500 {
		renames := []Rename{
			{Key: "store", Value: "etcd", Name: name()},
			{Key: "store", Value: "etcd/old", Name: name()},
			{Key: "label.build", Value: "old", Name: name()},
		}
		names := Displayed(Sides{Renames: renames})
		names.Add("etcd", "3.6.0", false)
		names.Add("etcd/old", "3.4.23", false)
		const text = "$0 beats $1's reads with $2. It is etcd 3.6.0 with build older: see `benchctl runs etcd` or --label build=old"
		plain := strings.NewReplacer("$0", "etcd", "$1", "etcd/old", "$2", "build old").Replace(text)
		want := strings.NewReplacer("$0", renames[0].Name, "$1", renames[1].Name, "$2", renames[2].Name).Replace(text)
		for _, input := range []string{plain, want} {
			got := names.ProseRenamer()(input)
			if got != want {
				t.Fatalf("%q became %q, want %q", input, got, want)
			}
		}
		got := names.Series(names.Series("etcd, 3 nodes"))
		if got != renames[0].Name+", 3 nodes" {
			t.Fatalf("the series of %q is %q", renames[0].Name, got)
		}
	}
}
