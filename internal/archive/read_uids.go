package archive

import "context"

var identityTable = runTable.only("id", "uid")

// Identified returns the ids of the runs with the given UIDs, in ascending order, and the
// UIDs that match no run.
func (a *Archive) Identified(ctx context.Context, uids []string) (ids []int64, missing []string, err error) {
	found := make(map[string]bool, len(uids))
	for _, uid := range uids {
		found[uid] = false
	}
	err = identityTable.each(ctx, a.reader, "order by id", nil, func(r *archivedRun) error {
		if _, wanted := found[r.UID]; wanted {
			found[r.UID] = true
			ids = append(ids, r.ID)
		}
		return nil
	})
	if err != nil {
		return nil, nil, explain(a.path, "read run UIDs", err)
	}
	for _, uid := range uids {
		if !found[uid] {
			missing = append(missing, uid)
		}
	}
	return ids, missing, nil
}
