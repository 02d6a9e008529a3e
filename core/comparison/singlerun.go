package comparison

import "context"

// Alone is what one run came to, in whatever way it has ended.
func Alone(ctx context.Context, from Source, run int64, needs Needs) (*Comparison, error) {
	of := Measured{Latency: needs.Latency, Whatever: true}
	if err := of.read(ctx, from, needs, []int64{run}); err != nil {
		return nil, err
	}
	return of.compare(needs)
}
