package revision

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// gitFatalStatus is git's exit status after a fatal error.
const gitFatalStatus = 128

// origin is the user's repository, which is only read.
type origin struct {
	git
	gitDir       string // absolute; of the main work tree, if the user's work tree is a linked one
	objectFormat string
	shallow      bool
	subdirectory bool // the user named a directory below the root of the work tree
}

func openOrigin(ctx context.Context, dir string) (*origin, error) {
	if info, err := os.Stat(dir); err != nil {
		return nil, usererr.Usagef("open repository: %w", err)
	} else if !info.IsDir() {
		return nil, usererr.Usagef("open repository: %s is not a directory", dir)
	}
	// Git prints paths relative to the physical directory.
	physical, err := filepath.Abs(dir)
	if err == nil {
		physical, err = filepath.EvalSymlinks(physical)
	}
	if err != nil {
		return nil, fmt.Errorf("open repository: %w", err)
	}
	o := &origin{dir: physical, readOnly: true}
	o.gitDir, err = o.run(ctx, "rev-parse", "--git-common-dir")
	if exitedWith(err, gitFatalStatus) {
		return nil, usererr.Usagef("open repository %s: %w", dir, err)
	} else if err != nil {
		return nil, fmt.Errorf("open repository %s: %w", dir, err)
	}
	if !filepath.IsAbs(o.gitDir) {
		o.gitDir = filepath.Join(physical, o.gitDir)
	}
	out, err := o.run(ctx, "rev-parse", "--show-object-format", "--is-shallow-repository", "--show-prefix")
	if err != nil {
		return nil, fmt.Errorf("open repository %s: %w", dir, err)
	}
	o.objectFormat, out, _ = strings.Cut(out, "\n")
	shallow, prefix, _ := strings.Cut(out, "\n")
	o.shallow, o.subdirectory = shallow == "true", prefix != ""
	return o, nil
}

// resolve returns the hash of the commit that a revision name refers to. The name goes to git's
// standard input, so it cannot be taken for an option. `end` is "good" or "bad".
func (o *origin) resolve(ctx context.Context, end, name string) (string, error) {
	unknown := usererr.Usagef("the %s revision %q is not a commit of %s%s", end, name, o.dir, o.shallowAdvice())
	if strings.ContainsAny(name, "\x00\r\n") {
		return "", unknown
	}
	// A suffix would change the meaning of a name such as ":/text", so tags are peeled in a second step.
	id := name
	for _, suffix := range []string{"", "^{commit}"} {
		out, err := o.runWithInput(ctx, id+suffix+"\n", "cat-file", "--batch-check=%(objectname)")
		switch {
		case exitedWith(err, gitFatalStatus): // as for the upstream of a branch that has none
			return "", usererr.Usagef("resolve the %s revision %q: %w", end, name, err)
		case err != nil:
			return "", err
		case strings.HasSuffix(out, " ambiguous"):
			return "", usererr.Usagef("the %s revision %q is ambiguous; give more digits of its hash", end, name)
		case strings.Contains(out, " "):
			return "", unknown
		}
		id = out
	}
	return id, nil
}

func (o *origin) shallowAdvice() string {
	if !o.shallow {
		return ""
	}
	return "; the clone is shallow, so run `git fetch --unshallow --tags` in it"
}

// history returns the first-parent chain that leads to the bad revision, and notes about it.
//
// The chain starts at its newest commit that the good revision contains. That commit is the good
// revision or the merge base, unless these were merged as a second parent. Starting on the chain
// in that case too ensures that a culprit is always compared with its own first parent.
func (o *origin) history(ctx context.Context, goodName, badName string) ([]Revision, []string, error) {
	good, err := o.resolve(ctx, "good", goodName)
	if err != nil {
		return nil, nil, err
	}
	bad, err := o.resolve(ctx, "bad", badName)
	if err != nil {
		return nil, nil, err
	}
	if good == bad {
		return nil, nil, usererr.Usagef("the good revision %q and the bad revision %q are the same commit", goodName, badName)
	}
	chain, start, err := o.list(ctx, "--first-parent", "--reverse", bad, "^"+good)
	switch {
	case err != nil:
		return nil, nil, err
	case len(chain) == 0:
		return nil, nil, usererr.Usagef("the bad revision %q is an ancestor of the good revision %q; the good revision must be the older one",
			badName, goodName)
	case start == "":
		return nil, nil, usererr.Usagef("the first parents of the bad revision %q share no commit with the history of the good revision %q%s",
			badName, goodName, o.shallowAdvice())
	}
	revisions, _, err := o.list(ctx, "--max-count=1", start)
	if err != nil {
		return nil, nil, err
	}
	revisions = append(revisions, chain...)
	if start == good {
		return revisions, nil, nil
	}
	base, err := o.run(ctx, "merge-base", good, bad)
	if err != nil {
		return nil, nil, err
	}
	note := "%s is not an ancestor of %s, so their merge base %s is the good end."
	if base != start {
		note = "%s is not on the first-parent history of %s, so the good end is %s, where it branched off."
	}
	return revisions, []string{fmt.Sprintf(note, oneLine(goodName), oneLine(badName), revisions[0].Short)}, nil
}

// list returns the commits that `git rev-list` selects, and the first parent of the first one.
func (o *origin) list(ctx context.Context, selection ...string) (revisions []Revision, parent string, err error) {
	args := append([]string{"rev-list", "--abbrev=12", "--encoding=UTF-8", "--format=%H%x00%h%x00%P%x00%ct%x00%s"}, selection...)
	out, err := o.run(ctx, append(args, "--")...)
	if err != nil {
		return nil, "", err
	}
	for line := range strings.Lines(out) {
		fields := strings.SplitN(line, "\x00", 5)
		if len(fields) < 5 {
			continue // the header "commit HASH"
		}
		r := Revision{ID: fields[0], Short: fields[1], Subject: oneLine(fields[4])}
		if seconds, err := strconv.ParseInt(fields[3], 10, 64); err == nil { // a malformed commit has no date
			r.Date = time.Unix(seconds, 0).UTC()
		}
		if revisions == nil {
			parent, _, _ = strings.Cut(fields[2], " ")
		}
		revisions = append(revisions, r)
	}
	return revisions, parent, nil
}
