package quota

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/benchctl/benchctl/core/driver"
)

// Statement is the user's description of a cluster's storage, in bytes. A size without a name
// may be that of another resource than the one that runs out, so it can only lower a bound.
type Statement struct {
	Named map[string]int64 // by the names in [Resource.Advice]
	Limit int64            // of an unnamed resource, or 0
	Free  int64            // of an unnamed resource, or 0
}

// statedShare is the part of a stated limit that counts, unless the servers publish theirs. The rest is
// a margin for a limit or a usage that was misread, is out of date, or comes from another server.
const statedShare = 0.8

// Plan returns the policy for a cluster. `space` is nil if the usage is unknown.
func Plan(store string, space *driver.Space, s Statement) Policy {
	resource, known := lookUp(store, space)
	policy := defaultPolicy(space, known)
	stated, complete := resource.policy(space, s.Named)
	switch {
	case complete && policy.Limit == 0:
		policy = stated
	case stated.Given:
		policy = policy.lowerTo(stated, space)
	}
	policy = resource.withinMemory(policy, space, s.Named)
	if s.Limit > 0 {
		policy = policy.lowerTo(Decide(space, s.Limit), space)
	}
	if s.Free > 0 {
		policy = policy.lowerTo(halfOf(s.Free), space)
	}
	return policy
}

func defaultPolicy(space *driver.Space, knownStore bool) Policy {
	switch {
	case space != nil && space.Limit > 0:
		return Policy{Limit: space.Limit}
	case space == nil || !space.Unlimited:
		return Policy{Budget: HiddenBudget, maxSpare: UnknownBudget}
	case knownStore:
		return Policy{Budget: MachineBudget}
	}
	return Policy{Budget: UnlimitedBudget}
}

// policy returns the bound that follows from the sizes that were stated for the resource, and
// whether all of them were. Without any, it returns the zero Policy.
func (r Resource) policy(space *driver.Space, named map[string]int64) (policy Policy, complete bool) {
	complete = !slices.ContainsFunc(r.figures(space), func(f figure) bool { return named[f.name] <= 0 })
	for _, f := range r.unused {
		if free := named[f.name]; free > 0 && (policy.Free == 0 || free < policy.Free) {
			policy = halfOf(free)
		}
	}
	if len(r.unused) > 0 || named[r.limit.name] <= 0 {
		return policy, complete
	}
	usable := (1 - r.reserved) * float64(named[r.limit.name])
	if space == nil || space.Limit == 0 {
		usable *= statedShare
	}
	limit := max(int64(math.Round(usable)), 1)
	if r.readsUsage(space) {
		return Policy{Limit: limit, Given: true}, complete
	}
	used := max(named[r.usage().name], 0)
	if space != nil {
		used = max(used, space.Used)
	}
	return halfOf(max(limit-used, 1)), complete
}

func halfOf(free int64) Policy {
	return Policy{Budget: max(int64(FreeShare*float64(free)), 1), Given: true, Free: free}
}

// lowerTo returns the other policy if it leaves less room. Phases that can be shortened never
// gain from the change.
func (p Policy) lowerTo(other Policy, space *driver.Space) Policy {
	if other.Room(space) >= p.Room(space) {
		return p
	}
	other.maxSpare = p.maxSpare
	other.shared = p.shared || p.Limit > 0
	return other
}

// serverSize matches a size as servers and their tools print it: 6.7108864e+07, 256m or 64mb.
var serverSize = regexp.MustCompile(`^([0-9.]+(?:e\+[0-9]+)?) ?([a-z]*)$`)

var serverUnits = map[string]float64{
	"": 1, "b": 1,
	"k": 1 << 10, "ki": 1 << 10, "kib": 1 << 10, "kb": 1e3,
	"m": 1 << 20, "mi": 1 << 20, "mib": 1 << 20, "mb": 1e6,
	"g": 1 << 30, "gi": 1 << 30, "gib": 1 << 30, "gb": 1e9,
	"t": 1 << 40, "ti": 1 << 40, "tib": 1 << 40, "tb": 1e12,
}

func parseServerSize(text string) (bytes int64, ok bool) {
	parts := serverSize.FindStringSubmatch(strings.ToLower(text))
	if parts == nil {
		return 0, false
	}
	number, err := strconv.ParseFloat(parts[1], 64)
	unit, known := serverUnits[parts[2]]
	return int64(number * unit), err == nil && known && number*unit <= 1<<60
}

// ParseNamed parses a list such as "heap=1g,used-heap=200MiB" for [Statement.Named].
func ParseNamed(text string) (map[string]int64, error) {
	named := map[string]int64{}
	for pair := range strings.SplitSeq(text, ",") {
		name, size, _ := strings.Cut(strings.TrimSpace(pair), "=")
		if !slices.Contains(names(), name) {
			return nil, fmt.Errorf("unknown name %.40q: want NAME=SIZE with one of %s", name, strings.Join(names(), ", "))
		}
		if named[name] > 0 {
			return nil, fmt.Errorf("%s is given twice", name)
		}
		bytes, ok := parseServerSize(size)
		isUsage := strings.HasPrefix(name, "used-")
		if !ok || bytes == 0 && !isUsage {
			return nil, fmt.Errorf("invalid size %.40q for %s: want a positive size such as 2GiB", size, name)
		}
		// A forgotten unit would understate the usage, and so raise the budget.
		if isUsage && bytes > 0 && unicode.IsDigit(rune(size[len(size)-1])) {
			return nil, fmt.Errorf("%s needs the unit that the server printed, such as K or MiB, or B for bytes", name)
		}
		named[name] = max(bytes, 1) // 0 would mean that the usage was not stated
	}
	return named, nil
}
