package archive

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"gonum.org/v1/gonum/stat"
)

func TestLawQuantilesAgreeWithSorting(t *testing.T) {
	a := open(t)
	random := rand.New(rand.NewPCG(98, 1))
	for range 200 {
		values := make([]float64, 1+random.IntN(300))
		spread := 1 + random.IntN(1000)
		fraction := 0.25 * float64(random.IntN(2))
		for i := range values {
			values[i] = float64(random.IntN(spread)-spread/2) + fraction*float64(random.IntN(4))
		}
		list, _ := json.Marshal(values) // whole numbers become integers
		percent := float64(random.IntN(101))
		slices.Sort(values)
		n := len(values)
		want := map[string]float64{
			"percentile(value, ?2)":           values[min(max(int(percent/100*float64(n)+0.5), 1), n)-1],
			"median(value) + 0 * ?2":          (values[(n-1)/2] + values[n/2]) / 2,
			"coalesce(stddev(value), 0 * ?2)": 0,
		}
		if n > 1 {
			want["coalesce(stddev(value), 0 * ?2)"] = stat.StdDev(values, nil)
		}
		for aggregate, value := range want {
			got := one[float64](t, a, "select cast("+aggregate+" as real) from json_each(?1)", string(list), percent)
			if math.Abs(got-value) > 1e-9 {
				t.Fatalf("%s with %v is %v, want %v, of %s", aggregate, percent, got, value, list)
			}
		}
	}
}
