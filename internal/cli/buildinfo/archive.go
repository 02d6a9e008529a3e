package buildinfo

// archivedCommit is replaced with the commit hash by `git archive`, because
// .gitattributes marks this file export-subst.
const archivedCommit = "$Format:%H$"
