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
	// URL is the address that other replicas dial. The mirroring endpoint must listen on EndpointPort to be reached
	// there.
	URL() string
	EndpointPort() int32
	// Start runs the server on its volume and does not wait until it answers.
	Start(context.Context) error
	// Stop ends it cleanly, Kill at once; both return when it has ended.
	Stop(context.Context) error
	Kill(context.Context) error
	// Freeze suspends the server's processes, and Thaw resumes them.
	Freeze(context.Context) error
	Thaw(context.Context) error
	// Files lists a directory of its volume, such as data.
	Files(ctx context.Context, dir string) ([]string, error)
	// Read, Write and Remove access a file on its volume, such as mssql.conf.
	Read(ctx context.Context, name string) ([]byte, error)
	Write(ctx context.Context, name string, content []byte) error
	Remove(ctx context.Context, name string) error
	// Replace stops the server and starts another one on the same volume, with more environment variables. If
	// nextVersion is set, the new server has the next major version.
	Replace(ctx context.Context, nextVersion bool, env ...string) error
}

// These are the values for the parameter nextVersion of a server's Replace.
const (
	toNextVersion = true
	toSameVersion = false
)

// Site is a set of servers that can reach each other.
type Site interface {
	Servers() []Server
	// Cut drops all traffic between the endpoints of servers i and j, until Heal is called.
	Cut(ctx context.Context, i, j int) error
	Heal(ctx context.Context, i, j int) error
	Close(context.Context) error
}

// ErrNotHere means that a laboratory does not support an operation. The claim then ends as [NotHere].
var ErrNotHere = errors.New("this laboratory cannot do that")

// Lab is a laboratory: a way to run servers, as processes, containers or pods.
type Lab interface {
	// Start makes n servers with environment variables beside those that every server gets.
	Start(ctx context.Context, n int, env ...string) (Site, error)
	// Sites returns how many sites may run at a time.
	Sites() int
	// Slowness returns the factor by which timeouts are multiplied. It is 1 for the simulator's processes.
	Slowness() int
	// Close removes what all sites shared.
	Close() error
}

// nextVersionOf maps the year of each major version to that of its successor.
var nextVersionOf = map[string]string{"2017": "2019", "2019": "2022", "2022": "2025"}

// saPassword is that of every server in a laboratory.
const saPassword = "Str0ng;Passw0rd{}"

// serverEnv returns the environment of server i. A variable in extra replaces an earlier one of the same name. One with
// a prefix, as in "2:NAME=value", applies only to the server with that number.
func serverEnv(i int, extra []string) []string {
	env := []string{"ACCEPT_EULA=Y", "MSSQL_SA_PASSWORD=" + saPassword, "MSSQL_ENABLE_HADR=1"}
	for _, variable := range extra {
		variable = strings.TrimPrefix(variable, strconv.Itoa(i)+":")
		if name, _, _ := strings.Cut(variable, "="); !strings.Contains(name, ":") {
			env = append(slices.DeleteFunc(env, func(old string) bool {
				return strings.HasPrefix(old, name+"=")
			}), variable)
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

	if lab == "sim" && image != "" {
		return nil, fmt.Errorf("LAB=sim runs the simulator, and not %s: leave out LAB or SQLSERVER_IMAGE", image)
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
