package archive

import (
	"context"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/secret"
)

//go:embed results_view_variants.sql
var variantsTemplate string

// These are the keys of package selection that can set runs apart. A test compares the lists.
var observedKeys = []string{
	"durability", "held-by", "promised", "store-version", "plugin-version", "plugin", "machine", "filesystem",
	"generators", "hosts", "endpoints", "paired", "profile", "without", "origin",
}

func plannedKeys() []string {
	keys := []string{"workload", "workload-version"}
	for _, d := range dimension.All {
		keys = append(keys, d.Key)
	}
	return keys
}

// membersOf returns the arguments of json_object for some keys.
func membersOf(keys []string) (members []string) {
	for _, key := range keys {
		column := keyColumns[key]
		if key == "machine" {
			column = "r.machine"
		}
		members = append(members, fmt.Sprintf("'%s', cast(%s as text)", key, column))
	}
	return members
}

// variantTables returns the WITH clause that the view `results` and [Archive.Variants] share. Its table
// `terms` has the settings in which a run differs from others of its experiment, store and workload.
// `filter` is a WHERE clause on the runs r that keeps whole experiments, or "".
func variantTables(filter string) string {
	planned := membersOf(plannedKeys())
	observed := membersOf(observedKeys)
	for _, prefix := range slices.Sorted(maps.Keys(keyDocuments)) {
		at := keyDocuments[prefix]
		document := fmt.Sprintf("coalesce(%s -> '%s', '{}')", at.column, strings.TrimSuffix(at.path, "."))
		if prefix+"." == storeoption.KeyPrefix {
			document = fmt.Sprintf("json_set(%s, '$.%s', %s)", document, driver.OptionConnections, keyColumns[dimension.SharingKey])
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
	passing, err := a.readPassingMaskers(ctx, nil)
	if err != nil {
		return nil, err
	}
	err = eachRow(ctx, a.reader, query, values(ids), []any{&run, &key, &value}, func() error {
		value = passing.setting(run, key, value)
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
