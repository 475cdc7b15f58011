//go:build !windows

package contract

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
)

// Server is one SQL Server, as its clients and its owner see it.
type Server interface {
	// Name is @@SERVERNAME.
	Name() string
	// Address is host:port for clients.
	Address() string
	// URL is what peers dial; EndpointPort is where the endpoint has to listen for that.
	URL() string
	EndpointPort() int32
	// Start runs the server on its volume and does not wait until it answers.
	Start(context.Context) error
	// Stop ends it cleanly, Kill at once; both return when it has ended.
	Stop(context.Context) error
	Kill(context.Context) error
	// Freeze stops its processes where they are, Thaw lets them go on.
	Freeze(context.Context) error
	Thaw(context.Context) error
	// Files lists a directory of its volume, such as data.
	Files(ctx context.Context, dir string) ([]string, error)
	// Read and Write give and take a file of its volume, such as mssql.conf.
	Read(ctx context.Context, name string) ([]byte, error)
	Write(ctx context.Context, name string, content []byte) error
	// Replace stops the server and starts another one in its place and on its volume: with more in its
	// environment, and of the next major version if next is set.
	Replace(ctx context.Context, next bool, env ...string) error
}

// Site is some servers that reach each other.
type Site interface {
	Servers() []Server
	// Cut lets the network between the endpoints of two servers drop everything, Heal ends that.
	Cut(ctx context.Context, i, j int) error
	Heal(ctx context.Context, i, j int) error
	Close(context.Context) error
}

// ErrNotHere is what a laboratory answers that has no means for something.
var ErrNotHere = errors.New("this laboratory cannot do that")

// Lab makes sites.
type Lab interface {
	// Start makes n servers with environment variables beside those that every server gets.
	Start(ctx context.Context, n int, env ...string) (Site, error)
	// Sites is how many may run at a time.
	Sites() int
	// Slowness is by how much its servers are slower than the simulator's processes.
	Slowness() int
	// Close removes what all sites shared.
	Close() error
}

// after names the next major version.
var after = map[string]string{"2017": "2019", "2019": "2022", "2022": "2025"}

// saPassword is that of every server in a laboratory.
const saPassword = "Str0ng;Passw0rd{}"

// serverEnv is what server i gets in its environment, each name once. Of two values the last one counts.
func serverEnv(i int, extra []string) []string {
	env := []string{"ACCEPT_EULA=Y", "MSSQL_SA_PASSWORD=" + saPassword, "MSSQL_ENABLE_HADR=1"}
	for _, e := range extra {
		e = strings.TrimPrefix(e, strconv.Itoa(i)+":")
		if name, _, _ := strings.Cut(e, "="); !strings.Contains(name, ":") {
			env = append(slices.DeleteFunc(env, func(old string) bool { return strings.HasPrefix(old, name+"=") }), e)
		}
	}

	return env
}

// LabFromEnv chooses the laboratory: LAB is sim, docker or cluster; an image without LAB means docker.
func LabFromEnv() (Lab, error) {
	image := os.Getenv("SQLSERVER_IMAGE")
	lab := os.Getenv("LAB")
	if lab == "" {
		lab = "sim"
		if image != "" {
			lab = "docker"
		}
	}

	if lab != "sim" && image == "" {
		return nil, fmt.Errorf("LAB=%s needs SQLSERVER_IMAGE, such as mcr.microsoft.com/mssql/server:2025-latest", lab)
	}

	if lab != "sim" && os.Getenv("ACCEPT_EULA") != "Y" {
		return nil, fmt.Errorf("%s starts only if you accept Microsoft's license terms "+
			"(https://go.microsoft.com/fwlink/?LinkId=746388): add ACCEPT_EULA=Y", image)
	}

	switch lab {
	case "sim":
		return NewProcesses(os.Getenv("CONTRACT_VERSION"))
	case "docker":
		return NewContainers(os.Getenv("CONTAINER_ENGINE"), image)
	case "cluster":
		return NewPods(image, os.Getenv("CONTRACT_NAMESPACE"))
	}

	return nil, fmt.Errorf("LAB=%s is none of %s", lab, strings.Join([]string{"sim", "docker", "cluster"}, ", "))
}
