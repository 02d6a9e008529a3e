package executor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// inspectServers records what the user's programs, settings and variables did to the running servers.
// It fails if the servers have ignored a setting.
func (r *running) inspectServers(ctx context.Context, p *prepared) error {
	cluster, deployed := r.deployment.cluster.(*node.Cluster)
	if !deployed || !p.hasOpaqueSettings() {
		return nil
	}
	found, err := r.inspect(ctx, *p)
	if err != nil {
		return err
	}
	p.cluster.Servers = found.Servers
	r.warn(settingWarnings(*p, cluster)...)
	err = checkSettingsApplied(*p, found.Servers)
	if err != nil {
		return err
	}
	declared := len(p.guarantees.Notes)
	if found.Writes != nil && isLessDurable(*found.Writes, p.guarantees) {
		p.weaken(*found.Writes, "the running servers showed that a binary, setting or variable has weakened their durability")
	}
	if found.Servers.LocalSessions && slices.Contains(p.run.Load.Ops(), sample.OpOpenSession) {
		p.weaken(driver.Guarantees{Durability: driver.DurableMemory, HeldBy: driver.OneNode}, "sessions are local: they are neither logged nor replicated")
	}
	preloads := storeoption.EnvOf(p.setup)["LD_PRELOAD"] != ""
	library, err := cluster.FsyncOverride(ctx, preloads)
	overridden := library != ""
	if err != nil { // the check failed, so any preloaded library is suspect
		overridden = preloads
	}
	if overridden && p.guarantees.Durability != driver.DurableMemory {
		p.weaken(driver.Guarantees{Durability: driver.NotKnown, HeldBy: p.guarantees.HeldBy}, "a preloaded library may have replaced fsync")
	}
	if len(p.guarantees.Notes) == declared {
		return nil
	}
	document, err := encodeGuarantees(p.guarantees)
	if err != nil {
		return err
	}
	return r.writer.ReplaceGuarantees(document)
}

// inspect asks the driver about the run's servers, if it can answer.
func (r *running) inspect(ctx context.Context, p prepared) (protocol.Inspection, error) {
	plugin, canInspect := r.deployment.generator().Setups.(Inspector)
	if !canInspect || !p.description.InspectsDurability {
		return protocol.Inspection{}, nil
	}
	if cluster, deployed := r.deployment.cluster.(*node.Cluster); deployed {
		p.setup.Places = cluster.Places()
	}
	return plugin.Inspect(ctx, p.setup, false)
}

func (p *prepared) weaken(found driver.Guarantees, note string) {
	found = found.Of(p.setup)
	p.guarantees.Durability = found.Durability
	p.guarantees.Window = found.Window
	p.guarantees.HeldBy = found.HeldBy
	p.guarantees.Notes = append(p.guarantees.Notes, note)
}

// errSettingRefused matches the failure of a run whose servers ignored the user's settings, or did not start with them.
var errSettingRefused = errors.New("a setting was refused")

// blameSettings marks a server's refusal to start, if the user gave it settings. Another program is no setting: the
// other versions in a sweep or a bisection still have results.
func (p prepared) blameSettings(failure error) error {
	settings := len(p.run.Env)
	for name, value := range p.run.Options {
		isProgram := slices.ContainsFunc(p.description.Options, func(o driver.Option) bool { return o.Name == name && o.Type == driver.Program })
		if value != "" && !isProgram {
			settings++
		}
	}
	if settings == 0 || !errors.Is(failure, node.ErrRefused) {
		return failure
	}
	return usererr.Errorf(errSettingRefused, "%w", failure)
}

// checkSettingsApplied rejects the user's settings that the servers did not apply, because these would label a result of other values.
func checkSettingsApplied(p prepared, servers driver.ServerState) error {
	var ignored []string
	for _, option := range slices.Sorted(maps.Keys(servers.Ignored)) {
		name, given := p.description.Name+"."+option, p.run.Options[option]
		if given == "" {
			name, given = option, p.run.Env[option]
		}
		if given != "" {
			effective := secret.Value(name, protocol.Line(servers.Ignored[option]))
			ignored = append(ignored, fmt.Sprintf("%s=%s did not take effect: the server uses %s", name, secret.Input.Value(name, given), effective))
		}
	}
	if len(ignored) == 0 {
		return nil
	}
	const advice = "choose a value that the server accepts, or raise the system's limit that caps it"
	return usererr.Errorf(errSettingRefused, "%s; %s", strings.Join(ignored, "; "), advice)
}

// settingWarnings names the settings that the servers warned about.
func settingWarnings(p prepared, cluster *node.Cluster) (warnings []record.Warning) {
	settings := map[string]string{}
	maps.Copy(settings, p.run.Env)
	for name, value := range p.run.Options {
		if value != "" && strings.Contains(name, ".") {
			settings[p.description.Name+"."+name] = value
		}
	}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		setting := name + "=" + secret.Input.Value(name, settings[name])
		option := strings.TrimPrefix(name, p.description.Name+".")
		_, key, _ := strings.Cut(option, ".")
		if line := cluster.StartupWarning(cmp.Or(key, name), settings[name]); line != "" {
			warnings = append(warnings, warning.SettingWarned.New(warning.String("setting", setting), warning.Detail(protocol.Line(line))))
		}
	}
	return warnings
}

// checkEvictions invalidates the run if its servers have evicted keys since it began, and reports whether they have.
func (r *running) checkEvictions(ctx context.Context, p prepared) bool {
	before := p.cluster.Servers.Evictions
	if before == nil || r.evicted {
		return r.evicted
	}
	found, err := r.inspect(ctx, p)
	after := found.Servers.Evictions
	r.evicted = err == nil && after != nil && *after > 0 && *after != *before // a restart resets the counter
	if r.evicted {
		r.warn(warning.KeysEvicted.New())
	}
	return r.evicted
}

// hasOpaqueSettings reports whether the user gave a program, a variable or free text, whose effects a driver cannot foresee.
func (p prepared) hasOpaqueSettings() bool {
	for name, value := range p.run.Options {
		understood := slices.ContainsFunc(p.description.Options, func(o driver.Option) bool {
			isTyped := o.Type == driver.Int || o.Type == driver.Bool || o.Type == driver.Duration
			return o.Name == name && (isTyped || len(o.Allowed) > 0)
		})
		if value != "" && !understood {
			return true
		}
	}
	return len(p.run.Env) > 0
}

func isLessDurable(found, declared driver.Guarantees) bool {
	if found.Durability == driver.DurableInterval {
		return declared.Durability == driver.DurableFsync || declared.Durability == driver.DurableInterval && found.Window > declared.Window
	}
	return found.Durability == driver.DurableMemory && declared.Durability != driver.DurableMemory
}
