package comparison

import "context"

// Alone computes the comparison of a single run, whether or not it completed.
func Alone(ctx context.Context, from Source, run int64, needs Needs) (*Comparison, error) {
	of := Measured{Latency: needs.Latency, Whatever: true}
	if err := of.read(ctx, from, needs, []int64{run}); err != nil {
		return nil, err
	}
	return of.compare(needs)
}
