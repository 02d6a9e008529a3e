package target

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
)

// LimitsTime reports whether the target limits the latency or the service time of operations.
func (t Target) LimitsTime() bool {
	return t.Metric.Group == metric.Latency || t.Metric.Group == metric.ServiceTime
}

// LimitsPercentile reports whether the target limits a percentile of such a time.
func (t Target) LimitsPercentile() bool { return t.LimitsTime() && t.Metric.Percent > 0 }

// TooSlow returns the shortest time in nanoseconds that exceeds the limit of such a target.
func (t Target) TooSlow() int64 {
	if t.OrEqual {
		return int64(t.Limit) + 1
	}
	return int64(t.Limit)
}

// Class is a set of requests in one phase whose percentile a sizing experiment judges: the reads, the
// writes, an operation that ends another, or the operation that the target names.
type Class struct {
	Name    string
	Clients []Clients // those that send such requests

	op string
}

// Phase returns the name of the class's phase.
func (c Class) Phase() string { return c.Clients[0].Phase }

// Has reports whether an operation of one of the class's groups belongs to it.
func (c Class) Has(op sample.Op) bool { return className(op, c.op) == c.Name }

// HasGroup reports whether a group sends requests of the class.
func (c Class) HasGroup(group string) bool {
	return slices.ContainsFunc(c.Clients, func(own Clients) bool { return own.Group == group })
}

// className returns "" for an operation in no class. Watch events are not requests, so a target must name them.
func className(op sample.Op, named string) string {
	switch {
	case op.String() == named:
		return named + " operations"
	case named != "" || op == sample.OpWatch:
		return ""
	case op.Ends(): // quick unlocks must not hide slow locks
		return op.String() + " operations"
	case op.Writes():
		return "writes"
	}
	return "reads"
}

// Classes divides the requests of a scope.
func (s Scope) Classes() (classes []Class) {
	for _, clients := range s.Clients {
		for _, op := range sample.Ops() {
			name := className(op, s.Op)
			if name == "" || !slices.Contains(clients.Ops, op.String()) {
				continue
			}
			i := slices.IndexFunc(classes, func(c Class) bool { return c.Name == name && c.Phase() == clients.Phase })
			if i < 0 {
				classes = append(classes, Class{Name: name, Clients: []Clients{clients}, op: s.Op})
			} else if !classes[i].HasGroup(clients.Group) {
				classes[i].Clients = append(classes[i].Clients, clients)
			}
		}
	}
	return classes
}

// Rates returns the requests of the class per second in its phase, by group. It returns nil if no rate
// determines them, as in a closed loop.
func (c Class) Rates(phase load.Phase) map[string]float64 {
	rates := map[string]float64{}
	for _, clients := range c.Clients {
		own, _ := phase.Of(clients.Group)
		var part, whole float64
		for _, share := range own.Mix {
			whole += share.Weight
			if slices.ContainsFunc(sample.Ops(), func(op sample.Op) bool { return c.Has(op) && records(share.Op, op) }) {
				part += share.Weight
			}
		}
		if clients.Offered == 0 || part == 0 {
			return nil
		}
		rates[clients.Group] = clients.Offered * part / whole
	}
	return rates
}
