package protocol

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Inspection is what a plugin found out about an existing cluster without changing it. The
// zero value means that nothing is known.
type Inspection struct {
	Members []driver.Member `json:"members,omitempty"`
	// ClusterIDs is empty if the cluster's identity is unknown. See [driver.ClusterIdentifier].
	ClusterIDs []string `json:"cluster_ids,omitempty"`
	// OtherData is nil if the question was not asked or could not be answered.
	OtherData *bool `json:"other_data,omitempty"`
	// Space is nil if the storage usage could not be read.
	Space     *driver.Space    `json:"space,omitempty"`
	WriteCost driver.WriteCost `json:"write_cost,omitzero"`
	// Connections is nil if the store has no connection limit, or its driver does not know it.
	Connections *driver.ConnectionLimit `json:"connections,omitempty"`
	// Hazards has those of a [driver.HazardInspector], and that of a degraded cluster.
	Hazards []driver.Hazard `json:"hazards,omitempty"`
	// HealthChecked means that Hazards would show a lost member.
	HealthChecked bool `json:"health_checked,omitempty"`
	// Writes is the answer of a [driver.DurabilityInspector] about a deployed cluster, and Servers that of a [driver.ServerInspector].
	Writes  *driver.Guarantees `json:"writes,omitempty"`
	Servers driver.ServerState `json:"servers,omitzero"`

	// These fields say why the corresponding answer is missing.
	MembersError   string `json:"members_error,omitempty"`
	OtherDataError string `json:"other_data_error,omitempty"`
	SpaceError     string `json:"space_error,omitempty"`
}

// Voters returns the size of the cluster, or 0 if it is unknown.
func (i Inspection) Voters() (n int) {
	for _, m := range i.Members {
		if !m.NonVoting {
			n++
		}
	}
	return n
}

// Forbidden returns those of the effects that must not happen on the cluster. An effect needs
// the user's consent, unless the cluster is known to hold only benchctl's keys. Runs and the
// conformance suite both rely on this one decision.
func (i Inspection) Forbidden(effects, allowed []load.Effect) []load.Effect {
	if i.OtherData != nil && !*i.OtherData {
		return nil
	}
	return moreslices.Filter(effects, func(e load.Effect) bool { return !slices.Contains(allowed, e) })
}

// HazardsOf returns the hazards of a load on the cluster. They need the user's consent, whatever data the
// cluster holds. `watchEffect` is the driver's [driver.Info.WatchEffect] if the load watches or waits, and otherwise "".
func (i Inspection) HazardsOf(writes bool, watchEffect string) []driver.Hazard {
	hazards := moreslices.Filter(i.Hazards, func(h driver.Hazard) bool { return !h.OnlyWrites || writes })
	if watchEffect != "" {
		hazards = append(hazards, driver.Hazard{Kind: driver.HazardWatches, Reason: "watches and waits " + watchEffect})
	}
	return hazards
}

// Unallowed returns the effects that the user has yet to allow for some hazards, and the reasons for them.
func Unallowed(hazards []driver.Hazard, allowed []load.Effect) (effects []load.Effect, reasons string) {
	var clauses []string
	for _, hazard := range hazards {
		effect := load.Effect(hazard.Kind)
		if slices.Contains(allowed, effect) {
			continue
		}
		clauses = append(clauses, hazard.Reason)
		if !slices.Contains(effects, effect) {
			effects = append(effects, effect)
		}
	}
	return effects, strings.Join(clauses, "; ")
}

// WhyShared says why effects on the named cluster need consent.
func (i Inspection) WhyShared(cluster string) string {
	if i.OtherData != nil {
		return cluster + " holds other data"
	}
	why := "benchctl cannot tell whether " + cluster + " holds other data"
	if i.OtherDataError != "" {
		why += " (" + i.OtherDataError + ")"
	}
	return why
}
