package executor

import "github.com/benchctl/benchctl/internal/deploy/hostcheck"

// noteServers records the versions of the servers on remote node hosts.
func (p *prepared) noteServers() {
	notes, warnings := hostcheck.Versions(p.guarantees.Servers)
	p.guarantees.Notes = append(p.guarantees.Notes, notes...)
	p.warn(warnings...)
}
