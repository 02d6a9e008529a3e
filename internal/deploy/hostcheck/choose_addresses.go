package hostcheck

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Connect gives the node hosts the best addresses at which all their clients reach them. It never
// chooses a public address. If there are none, it reports the problems of the preferred addresses.
// It connects only to the addresses and ports of its own test listeners.
func Connect(ctx context.Context, members []*Member, report *Report) (warnings []string) {
	nodes := moreslices.Filter(members, func(m *Member) bool { return m.Node })
	if len(nodes) == 0 {
		return nil
	}
	surveyed := survey(ctx, members, report)
	problems, found := choose(ctx, surveyed, report)
	if found {
		warnings = slices.Concat(warnOfPublicPods(nodes), warnOfTunnel(nodes, problems))
		problems = nil
	}
	for _, err := range problems {
		report.Add(Network, "", err)
	}
	refusal := refusePublic(nodes)
	if refusal != nil && len(problems) == 0 { // otherwise the fault is in the private network, not in the request
		refusal = usererr.MarkUsage(refusal)
	}
	report.Add(Network, "", refusal)
	return warnings
}

// choose applies the first candidate that connects, and returns the problems of the preferred one.
func choose(ctx context.Context, surveyed []*Member, report *Report) (preferred []error, found bool) {
	if len(surveyed) == 0 {
		return nil, true
	}
	for _, addresses := range candidates(surveyed) {
		problems := try(ctx, addresses)
		if len(problems) == 0 {
			apply(ctx, addresses, report)
			return preferred, true
		}
		if preferred == nil {
			preferred = problems
		}
	}
	return preferred, false
}

// survey reads the members' interfaces.
func survey(ctx context.Context, members []*Member, report *Report) (surveyed []*Member) {
	errs := make([]error, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		surveyor, ok := host.AsSurveyor(m.Host)
		if !ok {
			errs[i] = errors.New("this kind of host cannot list its network interfaces")
			continue
		}
		asking.Go(func() {
			m.interfaces, errs[i] = surveyor.Interfaces(ctx)
			if errs[i] == nil {
				m.surveyor = surveyor
			}
		})
	}
	asking.Wait()
	for i, m := range members {
		if errs[i] != nil {
			report.Add(Network, m.name(), errs[i])
			continue
		}
		surveyed = append(surveyed, m)
	}
	return surveyed
}

// try returns the problems that the nodes would have at the given addresses.
func try(ctx context.Context, addresses assignment) (problems []error) {
	var blocked []link
	var mu sync.Mutex
	var trying sync.WaitGroup
	for m := range addresses {
		if !m.Node {
			continue
		}
		trying.Go(func() {
			links, err := blockedLinks(ctx, m, addresses)
			mu.Lock()
			defer mu.Unlock()
			blocked = append(blocked, links...)
			if err != nil {
				problems = append(problems, err)
			}
		})
	}
	trying.Wait()
	return append(problems, describeLinks(blocked, addresses)...)
}

// blockedLinks opens test listeners on a node host, and connects to them from all its clients.
func blockedLinks(ctx context.Context, to *Member, addresses assignment) ([]link, error) {
	address := addresses[to]
	for _, from := range to.Clients {
		if from.surveyor != nil && from.has(address) && !from.sameMachine(to) {
			return nil, fmt.Errorf("the nodes on %s would listen on %s, which on %s is a local address: "+
				"give the host's address on their shared network, as in ssh:%[1]s=ADDRESS", to.name(), address, from.name())
		}
	}
	listeners, err := to.surveyor.Listen(ctx, address.String())
	if err != nil {
		return nil, err
	}
	defer to.Host.ReleasePorts(listeners.Ports...)
	links := make([]link, len(to.Clients))
	var reaching sync.WaitGroup
	for i, from := range to.Clients {
		if from.surveyor != nil {
			reaching.Go(func() { links[i] = link{from, to, listeners, from.surveyor.Reach(ctx, listeners)} })
		}
	}
	reaching.Wait()
	for _, l := range links {
		if errors.Is(l.err, host.ErrLost) {
			return nil, l.err
		}
	}
	return slices.DeleteFunc(links, func(l link) bool { return l.err == nil }), nil
}

func apply(ctx context.Context, addresses assignment, report *Report) {
	var setting sync.WaitGroup
	for m, address := range addresses {
		if !m.Fixed && address != m.address() {
			setting.Go(func() { report.Add(Network, m.name(), m.surveyor.SetAddress(ctx, address.String())) })
		}
	}
	setting.Wait()
}
