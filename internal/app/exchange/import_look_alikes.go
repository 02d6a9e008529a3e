package exchange

import (
	"golang.org/x/text/unicode/norm"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/input"
)

// checkNames warns about names that are probably misspelled and would split one series
// into two.
func (c *collector) checkNames(r *importedRun, s record.Summary) {
	c.checkLookAlike("store", r.Store)
	c.checkLookAlike("store_version", r.StoreVersion)
	c.checkLookAlike("workload", r.Workload)
	c.checkLookAlike("cpu", r.Environment.CPU)
	c.checkLookAlike("kernel", r.Environment.Kernel)
	c.checkLookAlike("filesystem", r.Environment.Filesystem)
	if r.WorkloadVersion > 0 { // benchctl's own runs of the workload use the built-in names
		if op, err := sample.ParseOp(input.Fold(s.Op)); err == nil {
			c.namesOf("op").Add(op.String())
		}
	}
	before := c.warned[lookAlikes]
	c.checkLookAlike("op", s.Op)
	if s.Phase == s.Op && c.warned[lookAlikes] > before {
		c.namesOf("phase").Add(s.Phase) // one warning is enough
	}
	c.checkLookAlike("phase", s.Phase)
}

const lookAlikes = "look-alike names"

// checkLookAlike warns if a name closely resembles another name in this import or in the
// archive.
func (c *collector) checkLookAlike(kind, name string) {
	other, found := c.namesOf(kind).Add(name)
	if !found {
		return
	}
	shown := input.Quote(other)
	where := ""
	if norm.NFC.String(other) == name {
		shown += " (with decomposed accents)"
	}
	if c.archived[[2]string{kind, other}] {
		where = " in the archive"
	}
	c.warn(lookAlikes, "%s:%d: %s %s looks like %s%s, but the names differ and are treated as separate", c.file, c.line, kind, input.Quote(name), shown, where)
}
