//go:build unix && !linux

package launch

import "os"

// byDescriptor is false because this system cannot execute an open file. A private copy
// runs instead.
var byDescriptor = false

const ownDescriptor = ""

func hold(*os.File) {}

func letGo(*os.File) {}

type content struct{}

func contentOf(*os.File) (content, bool) { return content{}, false }
