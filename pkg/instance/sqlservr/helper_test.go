//go:build linux

package sqlservr

import (
	"bufio"
	"fmt"
	"os"
	"testing"
)

func TestHelper_YieldsToTheServerAndIsReaped(t *testing.T) {
	r := NewReaper()
	collected := make(chan struct{})
	go func() {
		defer close(collected)
		r.ReapLoop(t.Context())
	}()
	t.Cleanup(func() { <-collected }) // it must not reap the children of other tests
	childIn, stdin, _ := os.Pipe()
	stdout, childOut, _ := os.Pipe()
	defer stdin.Close()
	defer stdout.Close()
	const script = `read go; read score </proc/$$/oom_score_adj; read stat </proc/$$/stat; set -- $stat; echo "$score ${19}"; read never`
	wait, kill, err := r.HelperStarter([]string{"/bin/sh", "-c", script}, nil)(childIn, childOut)
	childIn.Close()
	childOut.Close()

	if err != nil {
		t.Fatal(err)
	}

	fmt.Fprintln(stdin)

	var score, nice int
	if _, err := fmt.Fscan(bufio.NewReader(stdout), &score, &nice); err != nil || score != 1000 || nice < helperNice {
		t.Errorf("oom_score_adj %d, nice %d, %v", score, nice, err)
	}

	kill()

	if got := wait(); got != "exited because of signal 9 (killed)" {
		t.Errorf("it %s", got)
	}
}
