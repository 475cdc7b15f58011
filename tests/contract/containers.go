//go:build !windows

package contract

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"
)

// command is a program that steers servers: docker, podman, kubectl.
type command struct {
	name string
	args []string
}

// run returns what the program says; an error has its own words.
func (c command) run(ctx context.Context, args ...string) (string, error) {
	return c.give(ctx, "", args...)
}

func (c command) give(ctx context.Context, input string, args ...string) (string, error) {
	out, err := c.pass(ctx, []byte(input), args...)
	return strings.TrimSpace(string(out)), err
}

// pass changes nothing of what the program says.
func (c command) pass(ctx context.Context, input []byte, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, c.name, append(c.args[:len(c.args):len(c.args)], args...)...)
	var out, errs bytes.Buffer
	cmd.Stdin = bytes.NewReader(input)

	cmd.Stdout = &out
	cmd.Stderr = &errs
	if err := cmd.Run(); err != nil {
		return nil, fmt.Errorf("%s %s: %w: %s", c.name, args[0], err, strings.TrimSpace(errs.String()))
	}

	return out.Bytes(), nil
}

// volume is where an image has it; write takes a file there from its input.
const volume = "/var/opt/mssql/"

func write(name string) []string { return []string{"/bin/sh", "-c", "cat >" + volume + name} }

// containers is the laboratory of any machine with a container engine. Each two servers share a
// network of their own, so that they can be cut apart while others and clients still reach both.
type containers struct {
	command
	image, prefix string
	mu            sync.Mutex
	sites         int
}

// endpointPort is where servers with an address of their own have their endpoint.
const endpointPort = 5022

// NewContainers uses the engine's command, docker or podman; empty is the first of them that is there.
func NewContainers(engine, image string) (Lab, error) {
	if engine == "" {
		engine = "docker"
		if _, err := exec.LookPath(engine); err != nil {
			engine = "podman"
		}
	}

	l := &containers{command: command{name: engine}, image: image, prefix: fmt.Sprintf("contract-%d", os.Getpid())}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	if _, err := l.run(ctx, "info"); err != nil {
		return nil, fmt.Errorf("no container engine answers: %w", err)
	}

	return l, nil
}

// Sites is one: three servers want 6 GB.
func (l *containers) Sites() int    { return 1 }
func (l *containers) Slowness() int { return 4 }
func (l *containers) Close() error  { return nil }

func (l *containers) Start(ctx context.Context, n int, env ...string) (Site, error) {
	l.mu.Lock()
	l.sites++
	site := &containerSite{command: l.command, prefix: fmt.Sprintf("%s-%d", l.prefix, l.sites), cuts: map[string]bool{}}
	l.mu.Unlock()
	give := func(args ...string) error {
		_, err := l.run(ctx, args...)
		return err
	}

	fail := func(err error) (Site, error) {
		return nil, errors.Join(err, site.Close(context.WithoutCancel(ctx)))
	}
	network := func(name string) error {
		site.networks = append(site.networks, name)
		return give("network", "create", name)
	}
	for i := range n {
		c := &container{
			command: l.command,
			image:   l.image,
			name:    fmt.Sprintf("sql-%d", i),
			id:      fmt.Sprintf("%s-%d", site.prefix, i),
			env:     serverEnv(i, append([]string{"MSSQL_MEMORY_LIMIT_MB=2000"}, env...)),
		}
		c.network = c.id
		if err := network(c.network); err != nil {
			return fail(err)
		}

		site.containers = append(site.containers, c)
		if err := c.launch(ctx, "--volume", strings.TrimSuffix(volume, "/")); err != nil {
			return fail(err)
		}

		for j := range i {
			pair := site.pair(i, j)
			if err := network(pair); err != nil {
				return fail(err)
			}

			for _, k := range []int{i, j} {
				site.containers[k].pairs = append(site.containers[k].pairs, pair)
				if err := site.containers[k].join(ctx, pair); err != nil {
					return fail(err)
				}
			}
		}
	}

	return site, nil
}

type container struct {
	command
	image, name, id string
	network         string   // its own
	pairs           []string // those that it shares
	env             []string
	replaced        []string // earlier containers, whose volume it uses

	mu      sync.Mutex
	address string
}

func (c *container) Name() string        { return c.name }
func (c *container) URL() string         { return fmt.Sprintf("TCP://%s:%d", c.name, endpointPort) }
func (c *container) EndpointPort() int32 { return endpointPort }

func (c *container) Address() string {
	c.mu.Lock()
	defer c.mu.Unlock()

	return c.address
}

// launch makes the container.
func (c *container) launch(ctx context.Context, volume ...string) error {
	args := append([]string{
		"run", "--detach", "--name", c.id, "--hostname", c.name, "--network", c.network, "--publish", "127.0.0.1::1433",
	}, volume...)
	for _, e := range c.env {
		args = append(args, "--env", e)
	}

	if _, err := c.run(ctx, append(args, c.image)...); err != nil {
		return err
	}

	return c.look(ctx)
}

// join takes it into a network that it shares with another server.
func (c *container) join(ctx context.Context, network string) error {
	_, err := c.run(ctx, "network", "connect", "--alias", c.name, network, c.id)
	return err
}

// look finds the port for clients, which may be another one after each start.
func (c *container) look(ctx context.Context) error {
	out, err := c.run(ctx, "port", c.id, "1433/tcp")
	if err != nil {
		return err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.address, _, _ = strings.Cut(out, "\n")

	return nil
}

func (c *container) do(ctx context.Context, args ...string) error {
	_, err := c.run(ctx, append(args, c.id)...)
	return err
}

func (c *container) Start(ctx context.Context) error {
	if err := c.do(ctx, "start"); err != nil {
		return err
	}

	return c.look(ctx)
}

func (c *container) Stop(ctx context.Context) error { return c.do(ctx, "stop", "--time", "60") }

func (c *container) Kill(ctx context.Context) error {
	_ = c.Thaw(ctx) // an engine does not kill what is paused
	return c.do(ctx, "kill")
}
func (c *container) Freeze(ctx context.Context) error { return c.do(ctx, "pause") }
func (c *container) Thaw(ctx context.Context) error   { return c.do(ctx, "unpause") }

func (c *container) Files(ctx context.Context, dir string) ([]string, error) {
	out, err := c.run(ctx, "exec", c.id, "ls", volume+dir)
	return strings.Fields(out), err
}

func (c *container) Read(ctx context.Context, name string) ([]byte, error) {
	return c.pass(ctx, nil, "exec", c.id, "cat", volume+name)
}

func (c *container) Write(ctx context.Context, name string, content []byte) error {
	_, err := c.pass(ctx, content, append([]string{"exec", "--interactive", c.id}, write(name)...)...)
	return err
}

func (c *container) Replace(ctx context.Context, next bool, env ...string) error {
	if next {
		image, err := nextImage(c.image)
		if err != nil {
			return err
		}

		c.image = image
	}

	if err := c.Stop(ctx); err != nil {
		return err
	}

	c.env = append(c.env, env...)
	old := c.id

	c.replaced = append(c.replaced, old)
	c.id = fmt.Sprintf("%s-%d", c.network, len(c.replaced))
	if err := c.launch(ctx, "--volumes-from", old); err != nil {
		return err
	}

	for _, n := range c.pairs {
		if err := c.join(ctx, n); err != nil {
			return err
		}
	}

	return nil
}

// nextImage is the image of the next major version, by the way in which Microsoft names them. One that was
// loaded by hand has a name without a registry: its successor would be looked for at a public one.
func nextImage(image string) (string, error) {
	if !strings.Contains(image, "/") {
		return "", fmt.Errorf("%w: %s comes from no registry", ErrNotHere, image)
	}

	name, tag, _ := strings.Cut(image, ":20")
	if version := after["20"+strings.TrimSuffix(tag, "-latest")]; version != "" {
		return name + ":" + version + "-latest", nil
	}

	return "", fmt.Errorf("%w: it does not know what comes after %s", ErrNotHere, image)
}

type containerSite struct {
	command
	prefix     string
	containers []*container
	networks   []string
	mu         sync.Mutex
	cuts       map[string]bool
}

func (s *containerSite) Servers() []Server {
	var out []Server
	for _, c := range s.containers {
		out = append(out, c)
	}

	return out
}

func (s *containerSite) pair(i, j int) string {
	return fmt.Sprintf("%s-%d-%d", s.prefix, min(i, j), max(i, j))
}

// Move replaces a container by one whose clients come through a new network.
func (s *containerSite) Move(ctx context.Context, i int) error {
	c := s.containers[i]

	c.network += "-moved"
	s.networks = append(s.networks, c.network)
	if _, err := s.run(ctx, "network", "create", c.network); err != nil {
		return err
	}

	return c.Replace(ctx, false)
}

// Cut takes one of the two out of the network that they share.
func (s *containerSite) Cut(ctx context.Context, i, j int) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	pair := s.pair(i, j)
	if s.cuts[pair] {
		return nil
	}

	_, err := s.run(ctx, "network", "disconnect", "--force", pair, s.containers[max(i, j)].id)
	s.cuts[pair] = err == nil

	return err
}

func (s *containerSite) Heal(ctx context.Context, i, j int) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	pair := s.pair(i, j)
	if !s.cuts[pair] {
		return nil
	}

	delete(s.cuts, pair)

	return s.containers[max(i, j)].join(ctx, pair)
}

func (s *containerSite) Close(ctx context.Context) error {
	var errs []error
	for _, c := range s.containers {
		_ = c.Thaw(ctx)
		for _, id := range append(c.replaced, c.id) {
			_, err := s.run(ctx, "rm", "--force", "--volumes", id)
			errs = append(errs, err)
		}
	}

	for _, n := range s.networks {
		_, err := s.run(ctx, "network", "rm", n)
		errs = append(errs, err)
	}

	return errors.Join(errs...)
}
