package experiment

import (
	"fmt"

	"github.com/benchctl/benchctl/core/internal/target"
	"github.com/benchctl/benchctl/core/internal/yamlfile"
)

// checkTargets rejects a target that cannot be judged for every run.
func (t Terms) checkTargets(runs []Run) error {
	for _, text := range t.Require {
		parsed, err := target.Parse(text)
		if err != nil {
			return err
		}
		for _, run := range runs {
			if _, err := parsed.Resolve(target.ClientsOf(run.load, run.Threads)); err != nil {
				return fmt.Errorf("%s: %w", run.Workload, err)
			}
		}
	}
	return nil
}

func (p *reading) target(e yamlfile.Entry) string {
	text, at := p.Scalar(e)
	if _, err := target.Parse(text); err != nil {
		p.Fail(at, "require: %v", err)
	}
	return text
}
