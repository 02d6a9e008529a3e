package archive

import (
	"context"
	_ "embed" // for the query
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/secret"
	"github.com/benchctl/benchctl/internal/values/sharing"
	"github.com/benchctl/benchctl/internal/values/warning"
)

//go:embed variants.sql
var variantsTemplate string

// variantTables returns the WITH clause that the view `results` and [Archive.Variants] share. Its table
// `terms` has the settings in which a run differs from others of its experiment, store and workload.
// `filter` is a WHERE clause on the runs r that keeps whole experiments, or "".
func variantTables(filter string) string {
	var planned, observed []string
	for _, key := range selection.Keys {
		column := keyColumns[key.Name]
		if key.Name == "machine" {
			column = "r.machine"
		}
		member := fmt.Sprintf("'%s', cast(%s as text)", key.Name, column)
		switch {
		case key.Role == selection.Always, key.Role == selection.Single:
		case key.Planned:
			planned = append(planned, member)
		default:
			observed = append(observed, member)
		}
	}
	for _, prefix := range slices.Sorted(maps.Keys(keyDocuments)) {
		at := keyDocuments[prefix]
		document := fmt.Sprintf("coalesce(%s -> '%s', '{}')", at.column, strings.TrimSuffix(at.path, "."))
		if prefix+"." == selection.OptionPrefix {
			document = fmt.Sprintf("json_set(%s, '$.%s', %s)", document, driver.OptionConnections, keyColumns[sharing.Key])
		}
		planned = append(planned, fmt.Sprintf("'%s', json(%s)", prefix, document))
	}
	const separator = ",\n        "
	return strings.NewReplacer(
		"{experiments}", filter,
		"{planned keys}", strings.Join(planned, separator),
		"{observed keys}", strings.Join(observed, separator),
		"{remote runs}", remoteRuns,
		"{threads unknown}", warned(warning.ThreadsUnknown),
	).Replace(strings.TrimSpace(variantsTemplate))
}

// Variants returns the column `variant` of the view `results` for the experiments of the given runs, or for
// all. It covers runs in any state, masks secrets, and omits the runs whose variant is empty.
func (a *Archive) Variants(ctx context.Context, ids ...int64) (map[int64]string, error) {
	filter := " where r.experiment in (select experiment from runs" + whereIn("id", ids) + ")"
	query := variantTables(filter) + " select id, key, value from terms order by id, part, key"
	variants := map[int64]string{}
	var run int64
	var key, value string
	var mask secret.Cache
	err := eachRow(ctx, a.reader, query, values(ids), []any{&run, &key, &value}, func() error {
		variants[run] = strings.TrimLeft(variants[run]+" "+termOf(key, maskSetting(&mask, key, value)), " ")
		return nil
	})
	return variants, explain(a.path, "read the variants of runs", err)
}

// termOf writes a selection term as the view does.
func termOf(key, value string) string {
	if strings.ContainsAny(key, ` :,()"`) {
		key = strconv.Quote(key)
	}
	if strings.ContainsAny(value, ` ,()"`) || strings.HasPrefix(value, "/") || strings.Contains(value, "..") {
		value = strconv.Quote(value)
	}
	return key + ":" + value
}
