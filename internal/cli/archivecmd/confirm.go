package archivecmd

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"golang.org/x/term"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

// canAsk reports whether the input is a terminal, where a user can answer.
func canAsk(in io.Reader) bool {
	d, isFile := in.(cmdenv.Descriptor)
	return isFile && term.IsTerminal(int(d.Fd()))
}

// confirm asks a question on standard error, because standard output may be redirected. Unless the answer is yes,
// it returns an error with the text `declined`.
func confirm(ctx context.Context, a *cmdenv.App, in io.Reader, question, declined string) error {
	fmt.Fprint(a.Stderr, question, " [y/N] ")
	answers := make(chan string, 1)
	go func() { // a blocked read must not delay Ctrl-C
		answer, _ := bufio.NewReader(in).ReadString('\n') // no answer means no
		answers <- strings.ToLower(strings.TrimSpace(answer))
	}()
	select {
	case <-ctx.Done():
		fmt.Fprintln(a.Stderr)
		return ctx.Err()
	case answer := <-answers:
		if answer != "y" && answer != "yes" {
			return errors.New(declined)
		}
		return nil
	}
}
