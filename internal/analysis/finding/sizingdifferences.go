package finding

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/format"
)

// This file says what differed between the recommended clusters.

// Usage is a measured value of which less is better, such as a latency. Its Value is 0 if it is unknown.
type Usage struct {
	Name  string
	Value float64
	Text  string
}

// score is a cluster's result in one respect. Less is better.
type score struct {
	text   string // "" if the result is unknown
	value  float64
	beaten float64 // any value below this one is clearly better
}

type respect struct {
	name      string
	when      string // the failure, if any
	of        func(SizedCandidate) score
	condition string // that the results depend on, if any
}

// stateDifferences names the first two respects in which some clusters clearly differ. It names a respect for
// only one failure.
func stateDifferences(clusters []SizedCandidate) string {
	const most = 2
	var clauses []string
	var last respect
	for _, r := range respectsOf(clusters) {
		results := r.compare(clusters)
		if results != "" && r.name != last.name && len(clauses) < most {
			when := r.when
			if when != "" && when == last.when {
				when = " then"
			}
			figures := join("; ", results, r.condition)
			clauses = append(clauses, "in "+r.name+when+" ("+figures+")")
			last = r
		}
	}
	harm, unmeasured := compareClientsOf(clusters)
	if clauses == nil {
		return join(" ", cmp.Or(harm, "No clear difference between them was measured."), unmeasured)
	}
	return join(" ", "They differ "+List(clauses)+".", harm, unmeasured)
}

// compareClientsOf returns two sentences if only some clusters have the figures of a library's clients: the
// harm that those came to, if any, and the clusters that lack such figures.
func compareClientsOf(clusters []SizedCandidate) (harm, unmeasured string) {
	var all LeaderFailures
	var lacking []string
	for _, c := range clusters {
		all.Stores = append(all.Stores, c.Failures)
		if c.Failures.library() == nil {
			lacking = append(lacking, c.Store)
		}
	}
	if len(lacking) == 0 || len(lacking) == len(clusters) {
		return "", ""
	}
	return all.harm(), "The " + defaultClients + " of " + joinFewNames(lacking) + " were not measured."
}

// compare lists the known results, the best first, or returns "" if none is clearly better than another.
func (r respect) compare(clusters []SizedCandidate) string {
	known := slices.DeleteFunc(slices.Clone(clusters), func(c SizedCandidate) bool { return r.of(c).text == "" })
	slices.SortStableFunc(known, func(a, b SizedCandidate) int { return cmp.Compare(r.of(a).value, r.of(b).value) })
	if !slices.ContainsFunc(known, func(c SizedCandidate) bool { return r.of(known[0]).value < r.of(c).beaten }) {
		return ""
	}
	var results []string
	for _, c := range known {
		results = append(results, c.Store+" "+r.of(c).text)
	}
	if len(results) > mostClauses {
		return "from " + results[0] + " to " + results[len(results)-1]
	}
	return strings.Join(results, ", ")
}

// respectsOf returns the respects in which clusters are compared, the most important first.
func respectsOf(clusters []SizedCandidate) (respects []respect) {
	var all LeaderFailures
	for _, c := range clusters {
		all.Stores = append(all.Stores, c.Failures)
	}
	clients := all.NameClients()
	var timeouts []time.Duration
	for _, s := range all.Stores {
		for _, r := range s.recoveries() {
			timeouts = append(timeouts, r.SessionTimeout)
		}
	}
	sameSessions := len(slices.Compact(timeouts)) == 1 && timeouts[0] > 0
	add := func(name, condition string, of func(FailingStore, *Recovery) score) {
		for _, silence := range silenceFirst {
			respects = append(respects, respect{name: name, condition: condition, when: " when " + StateFailure(silence), of: func(c SizedCandidate) score {
				if r := c.Failures.After(silence); r != nil {
					return of(c.Failures, r)
				}
				return score{}
			}})
		}
	}
	add("the recovery of "+clients, "", func(s FailingStore, r *Recovery) score {
		if r.Library == nil {
			return score{}
		}
		return r.Library.Back.score(s.Disturbed)
	})
	sessions := ""
	if sameSessions {
		sessions = "session timeout " + format.ExactDuration(timeouts[0])
	}
	add("the members that "+clients+" lose", sessions, func(_ FailingStore, r *Recovery) score {
		switch {
		case sameSessions && r.Library != nil:
			return lostScore(r.Library.MembersLost, r.Library.Members)
		case sameSessions && clients == ownClients:
			return lostScore(r.MembersLost, r.Members)
		}
		return score{}
	})
	add("the store's outage", "", func(s FailingStore, r *Recovery) score {
		if r.libraryFaresWorse() { // applications would not see the store's lead
			return score{}
		}
		return r.Store.score(s.Disturbed)
	})
	respects = append(respects, respect{name: "headroom", of: SizedCandidate.headroomScore})
	for i, u := range clusters[0].Usage {
		respects = append(respects, respect{name: u.Name, of: func(c SizedCandidate) score {
			own := c.Usage[i]
			return score{text: textIf(own.Value > 0, own.Text), value: own.Value, beaten: own.Value / clearLead}
		}})
	}
	return respects
}

func (w Wait) score(disturbed bool) score {
	switch {
	case w.AtLeast:
		return score{text: w.StateBack(), value: math.Inf(1), beaten: float64(w.clearlyBelow())}
	case disturbed:
		return score{text: w.String(), value: float64(w.Time)}
	}
	return score{text: w.String(), value: float64(w.Time), beaten: float64(w.clearlyBelow())}
}

// lostScore counts a difference of more than a fifth of the members as clear.
func lostScore(lost *int, members int) score {
	if lost == nil {
		return score{}
	}
	return score{text: format.Integer(*lost) + " of " + format.Integer(members), value: float64(*lost), beaten: float64(*lost) - float64(members)/5}
}

// headroomScore counts it as clear if another cluster passed a load that this one missed.
func (c SizedCandidate) headroomScore() score {
	if c.MissedAt == 0 {
		return score{text: "at least " + format.Exact(c.Headroom) + "×", value: -c.Headroom, beaten: math.Inf(-1)}
	}
	return score{text: "under " + format.Exact(c.MissedAt) + "×", value: -c.Headroom, beaten: math.Nextafter(-c.MissedAt, 0)}
}
