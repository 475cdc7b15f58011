// Package version tells which build this is. The linker sets the variables.
package version

import (
	"regexp"
	"runtime"
	"runtime/debug"
	"sync"
)

// Set by -ldflags "-X …".
var (
	version = "0.5.0"
	commit  = ""
	date    = ""
)

// Info is one build of the binary.
type Info struct {
	Version   string `json:"version"`
	Commit    string `json:"commit,omitempty"`
	Date      string `json:"date,omitempty"`
	GoVersion string `json:"goVersion"`
	Platform  string `json:"platform"`
}

// Get returns this build.
func Get() Info { return cachedInfo() }

// cachedInfo parses the build information only once, because an instance manager asks every two seconds.
var cachedInfo = sync.OnceValue(readInfo)

func readInfo() Info {
	i := Info{
		Version:   version,
		Commit:    commit,
		Date:      date,
		GoVersion: runtime.Version(),
		Platform:  runtime.GOOS + "/" + runtime.GOARCH,
	}
	if bi, ok := debug.ReadBuildInfo(); ok && i.Commit == "" {
		i.fillFromBuildInfo(bi)
	}

	return i
}

var (
	releaseVersion = regexp.MustCompile(`^v(\d+\.\d+\.\d+(?:-[0-9A-Za-z.]+)?)$`)
	// pseudoVersion is the version that Go gives a commit without a tag; it ends with the commit.
	pseudoVersion = regexp.MustCompile(`[-.]\d{14}-([0-9a-f]{12})$`)
)

// fillFromBuildInfo takes what the linker was not told from Go itself: the commit of a checkout, or what
// `go install` at a version has downloaded.
func (i *Info) fillFromBuildInfo(bi *debug.BuildInfo) {
	for _, s := range bi.Settings {
		if s.Key == "vcs.revision" {
			i.Commit = s.Value
			return
		}
	}

	if m := pseudoVersion.FindStringSubmatch(bi.Main.Version); m != nil {
		i.Commit = m[1]
	} else if m := releaseVersion.FindStringSubmatch(bi.Main.Version); m != nil {
		i.Version = m[1]
	}
}
