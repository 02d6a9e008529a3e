package protocol

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// OldestSDK is the oldest release whose plugins benchctl accepts. Each later change to the engine
// declares a [load.Feature].
const OldestSDK = "0.14.0"

// Description describes a plugin. The Describe call sends it, and `benchctl-plugin-NAME
// describe` prints it.
type Description struct {
	Name            string              `json:"name"`
	Version         string              `json:"version"`
	StoreVersion    string              `json:"store_version,omitempty"`
	Summary         string              `json:"summary"`
	SDKVersion      string              `json:"sdk_version"`
	ProtocolVersion int                 `json:"protocol_version"`
	Ops             []sample.Op         `json:"ops"`
	Capabilities    []driver.Capability `json:"capabilities"`
	Options         []driver.Option     `json:"options"`
	// Engine points to false if the plugin has no engine, in which case benchctl runs the
	// workload in a separate process. Engine is nil if the plugin runs the workload
	// itself.
	Engine *bool `json:"engine,omitempty"`
	// WatchCoalesces is Guarantees.WatchCoalesces for every setup.
	WatchCoalesces bool          `json:"watch_coalesces,omitempty"`
	MinWarmUp      driver.WarmUp `json:"min_warm_up,omitzero"`
	MaxNodes       int           `json:"max_nodes,omitempty"`
	// TypicalWarmUp is 0 if the driver declares none.
	TypicalWarmUp time.Duration `json:"typical_warm_up_ns,omitempty"`
	// SeparateLog is driver.Info.SeparateLog.
	SeparateLog bool `json:"separate_log,omitempty"`
	// Requests is driver.Info.Requests.
	Requests map[string]string `json:"requests,omitempty"`
	// Secrets is driver.Info.Secrets.
	Secrets []string `json:"secrets,omitempty"`
	// WatchEffect is driver.Info.WatchEffect.
	WatchEffect string `json:"watch_effect,omitempty"`
	// CleansWithoutKeys is driver.Info.CleansWithoutKeys.
	CleansWithoutKeys bool `json:"cleans_without_keys,omitempty"`
	// LoadFeatures lists the parts of the workload language that the plugin's engine
	// implements.
	LoadFeatures []load.Feature `json:"load_features,omitempty"`
	// FindsLeader means that the driver is a driver.LeaderFinder.
	FindsLeader bool `json:"finds_leader,omitempty"`
	// FindsServers means that the driver is a driver.ServerFinder.
	FindsServers bool `json:"finds_servers,omitempty"`
	// InspectsDurability means that the driver is a driver.DurabilityInspector.
	InspectsDurability bool `json:"inspects_durability,omitempty"`
	// ServerMetrics means that the driver is a driver.MetricsProvider.
	ServerMetrics bool `json:"server_metrics,omitempty"`
	// Profiles means that the driver is a driver.Profiler.
	Profiles bool `json:"profiles,omitempty"`

	// The remaining fields are only for readers of `benchctl plugin describe --json`. The first
	// three are the same in every plugin, and the others follow from the fields above.
	KeyChoices          []load.Choice `json:"key_choices,omitempty"`
	AutoWarmUp          bool          `json:"auto_warm_up,omitempty"`
	PlacesClients       bool          `json:"places_clients,omitempty"`
	FindsDeployedLeader bool          `json:"finds_deployed_leader,omitempty"`
	RunsAdapters        bool          `json:"runs_adapters,omitempty"`
}

// engineless marks a driver whose plugin has no engine.
type engineless interface{ Engineless() }

// EngineName names the program that contains the plugin's engine, and was built with SDKVersion.
func (d Description) EngineName() string {
	if d.Engine != nil && !*d.Engine {
		return "the benchctl-engine of plugin " + d.Name
	}
	return "plugin " + d.Name
}

// Can reports whether the plugin executes the operation.
func (d Description) Can(op sample.Op) bool { return slices.Contains(d.Ops, op) }

// Has reports whether the plugin has the capability.
func (d Description) Has(c driver.Capability) bool { return slices.Contains(d.Capabilities, c) }

// Exceeds reports whether a cluster has more nodes than the driver deploys.
func (d Description) Exceeds(nodes int) bool { return d.MaxNodes > 0 && nodes > d.MaxNodes }

// Of returns the description without the capabilities listed in g.Lacks, and without the
// operations that need those capabilities.
func (d Description) Of(g driver.Guarantees) Description {
	lacks := func(c driver.Capability) bool { return slices.Contains(g.Lacks, c) }
	d.Ops = moreslices.Filter(d.Ops, func(op sample.Op) bool { return !slices.ContainsFunc(op.Needs(), lacks) })
	d.Capabilities = moreslices.Filter(d.Capabilities, func(c driver.Capability) bool { return !lacks(c) })
	return d
}

// Describe builds the description of a driver.
func Describe(d driver.Driver) Description {
	info := d.Info()
	description := Description{
		Name:            info.Name,
		Version:         info.Version,
		StoreVersion:    info.StoreVersion,
		Summary:         info.Summary,
		SDKVersion:      driver.SDKVersion,
		ProtocolVersion: Version,
		Ops:             []sample.Op{},
		Capabilities:    []driver.Capability{},
		Options:         append([]driver.Option{}, info.Options...),
		WatchCoalesces:  info.WatchCoalesces,
		KeyChoices:      load.Choices,
		AutoWarmUp:      true,
		PlacesClients:   true,
		LoadFeatures:    load.Features,
		MinWarmUp:       info.MinWarmUp,
		MaxNodes:        info.MaxNodes,
		TypicalWarmUp:   info.TypicalWarmUp,
		SeparateLog:     info.SeparateLog,
		Requests:        info.Requests,
		Secrets:         info.Secrets,
		WatchEffect:     info.WatchEffect,

		CleansWithoutKeys: info.CleansWithoutKeys,
	}
	for _, op := range sample.Ops() {
		if driver.Can(info.Session, op) {
			description.Ops = append(description.Ops, op)
		}
	}
	for _, c := range driver.CapabilitiesOf(info.Session) {
		if !impliedByOps[c] {
			description.Capabilities = append(description.Capabilities, c)
		}
	}
	if _, ok := d.(driver.Provisioner); ok {
		description.Capabilities = append(description.Capabilities, driver.CapabilityProvision)
	}
	description.Capabilities = append(description.Capabilities, driver.OperationsOf(d)...)
	if _, ok := d.(driver.LibraryOpener); ok {
		description.Capabilities = append(description.Capabilities, driver.CapabilityLibraryClients)
		description.RunsAdapters = true
	}
	if _, ok := d.(driver.ConnectionSharer); ok {
		description.Capabilities = append(description.Capabilities, driver.CapabilitySharedConnections)
	}
	_, description.FindsServers = d.(driver.ServerFinder)
	_, description.InspectsDurability = d.(driver.DurabilityInspector)
	_, description.FindsLeader = d.(driver.LeaderFinder)
	description.FindsDeployedLeader = description.FindsLeader
	_, description.ServerMetrics = d.(driver.MetricsProvider)
	_, description.Profiles = d.(driver.Profiler)
	if _, ok := d.(engineless); ok {
		description.Engine = new(bool)
	}
	return description
}

// impliedByOps lists the capabilities that a description omits, because Ops has an
// operation of the same name.
var impliedByOps = map[driver.Capability]bool{
	driver.CapabilityPut: true, driver.CapabilityCreateEphemeral: true, driver.CapabilityCreateSequential: true,
}
