package comparisontest

// WithFasterA makes store a four times as fast, which puts it ahead of b.
func (p Plan) WithFasterA() Plan { return p.WithSpeedOfA(4) }

func (p Plan) WithSpeedOfA(factor float64) Plan {
	return p.With(func(r *Record) {
		if r.Store == "a" {
			r.Throughput *= factor
		}
	})
}
