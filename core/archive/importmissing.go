package archive

import (
	"context"
	"encoding/json"
	"regexp"
	"strings"
)

// orSkipped is the SQL for a column of the summaries. The run of a row that an import skipped has no summary, so
// the value comes from a member of its only warning.
func orSkipped(column, member string) string {
	return "coalesce(s." + column + ", (select warning_details ->> '$[0]." + member + "' from runs " +
		"where id = r.id and state = 'failed' and origin is not null))"
}

var namedColumn = regexp.MustCompile(`=((param|label)\.([^\s':]+))(?:[\s']|$)`)

// unsetNames reports the parameters and labels that imports read from a column, that some of their runs lack, and that never
// have the value "none". Up to 0.12.0, that value was read as missing.
func (a *Archive) unsetNames(ctx context.Context, take func(kind, name string)) error {
	const query = `select distinct e.command, r.params, r.labels from experiments e join runs r on r.experiment = e.id
		where (instr(e.command, '=param.') or instr(e.command, '=label.')) and r.origin is not null and r.state = 'complete'`
	var command, params, labels string
	unset, hasNone := map[string]bool{}, map[string]bool{}
	err := eachRow(ctx, a.reader, query, nil, []any{&command, &params, &labels}, func() error {
		for _, m := range namedColumn.FindAllStringSubmatch(command, -1) {
			document := params
			if m[2] == "label" {
				document = labels
			}
			var pairs map[string]string
			err := json.Unmarshal([]byte(document), &pairs)
			if err == nil { // a corrupt run is reported when it is read
				unset[m[1]] = unset[m[1]] || pairs[m[3]] == ""
				hasNone[m[1]] = hasNone[m[1]] || strings.EqualFold(pairs[m[3]], "none")
			}
		}
		return nil
	})
	for name := range unset {
		if unset[name] && !hasNone[name] {
			take("unset", name)
		}
	}
	return err
}
