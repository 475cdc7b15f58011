//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

const (
	// relist is how long a kubelet takes on average to notice that a container has exited.
	relist = 500 * time.Millisecond
	// probeEvery is the period of the readiness probe, and of updating mounted files. A pod that is not
	// ready is asked sooner.
	probeEvery = 5 * time.Second
)

// pod is a kubelet's work for one pod: it mounts the files, restarts the container and reports its status.
type pod struct {
	*corev1.Pod
	farm *farm
	ip   string
	// root stands for the container's /. It outlives the pod, as the data volume does.
	root string
	log  *slog.Logger
	stop func()

	// current is nil between two containers. held delays the next one.
	current atomic.Pointer[container]
	held    atomic.Bool
	// mounted has the resourceVersion of each volume's files.
	mounted map[string]string
}

func (f *farm) startPod(object *corev1.Pod) {
	ctx, cancel := context.WithCancel(f.ctx)
	stopped := make(chan struct{})
	p := &pod{
		Pod:     object,
		farm:    f,
		root:    filepath.Join(f.dir, object.Name),
		log:     f.log.With("replica", object.Name),
		stop:    func() { cancel(); <-stopped },
		mounted: map[string]string{},
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	p.ip = f.address(f.placed)
	f.placed++
	f.pods[client.ObjectKeyFromObject(object)] = p
	f.running.Go(func() {
		defer close(stopped)
		p.run(ctx)
	})
}

func (p *pod) run(ctx context.Context) {
	s := corev1.ContainerStatus{
		Name:    v1alpha1.ContainerName,
		Image:   p.Spec.Containers[0].Image,
		ImageID: "sha256:simulated",
	}
	for ctx.Err() == nil {
		started := metav1.Now() // a container that seems younger than its manager is no proof of that manager's end

		c, err := p.startContainer(ctx, fmt.Sprintf("%.8s-%d", p.UID, s.RestartCount))
		if err != nil {
			p.log.Warn("Cannot start the container", "err", err)
			pause(ctx, time.Second)

			continue
		}

		s.ContainerID, s.Started = "farm://"+c.run.Nonce, ptr.To(true)
		s.LastTerminationState = s.State
		s.State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: started}}
		p.current.Store(c)
		p.probe(c, s)
		p.current.Store(nil)
		c.close()

		if !pause(ctx, relist) {
			return
		}

		s.Started, s.State = ptr.To(false), corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
			ExitCode:    137,
			Reason:      "Error",
			ContainerID: s.ContainerID,
			StartedAt:   started,
			FinishedAt:  metav1.Now(),
		}}
		p.report(ctx, s)

		for waits := true; waits; {
			waits = pause(ctx, time.Second) && p.held.Load()
		}

		s.RestartCount++
	}
}

// probe reports the container's readiness until it exits.
func (p *pod) probe(c *container, s corev1.ContainerStatus) {
	p.report(c.ctx, s)
	// No SQL Server is ready in the second in which it starts. One that seems to be can leave the Lease without the ID
	// of its container, and then its exit is no proof that it has stopped.
	for wait := time.Second; pause(c.ctx, wait); {
		wait = min(wait, relist)

		if ready := c.loops.Ready() == nil; ready != s.Ready {
			s.Ready = ready
			p.report(c.ctx, s)
		}

		if s.Ready {
			wait = probeEvery
		}

		if c.clock.isStopped() {
			continue
		}

		if err := p.mount(c.ctx); err != nil {
			p.log.Warn("Cannot update the mounted files", "err", err)
		}
	}
}

func (p *pod) report(ctx context.Context, s corev1.ContainerStatus) {
	ready := corev1.ConditionFalse
	if s.Ready {
		ready = corev1.ConditionTrue
	}

	status := corev1.PodStatus{
		Phase:             corev1.PodRunning,
		PodIP:             p.ip,
		PodIPs:            []corev1.PodIP{{IP: p.ip}},
		StartTime:         &p.CreationTimestamp,
		ContainerStatuses: []corev1.ContainerStatus{s},
		Conditions: []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionTrue, LastTransitionTime: p.CreationTimestamp},
			{Type: corev1.PodInitialized, Status: corev1.ConditionTrue, LastTransitionTime: p.CreationTimestamp},
			{Type: corev1.ContainersReady, Status: ready, LastTransitionTime: metav1.Now()},
			{Type: corev1.PodReady, Status: ready, LastTransitionTime: metav1.Now()},
		},
	}
	err := until(ctx, time.Minute, time.Second, func() error {
		patch, err := json.Marshal(map[string]corev1.PodStatus{"status": status})
		if err != nil {
			return err
		}

		return p.farm.asKubernetes.Status().Patch(
			ctx,
			&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: p.Namespace, Name: p.Name}},
			client.RawPatch(types.MergePatchType, patch),
		)
	})
	if err != nil && ctx.Err() == nil {
		p.log.Error("Cannot report the pod's status", "err", err)
	}
}

// mount writes the files of the container's Secrets and ConfigMaps that have changed.
func (p *pod) mount(ctx context.Context) error {
	paths := map[string]string{}
	for _, m := range p.Spec.Containers[0].VolumeMounts {
		paths[m.Name] = filepath.Join(p.root, m.MountPath)
	}

	for i := range p.Spec.Volumes {
		v := &p.Spec.Volumes[i]

		version, files, err := p.filesOf(ctx, v.VolumeSource)
		if err != nil {
			return err
		}

		if version == p.mounted[v.Name] {
			continue
		}

		if err := os.MkdirAll(paths[v.Name], 0o700); err != nil {
			return err
		}

		for name, content := range files {
			if err := replaceFile(filepath.Join(paths[v.Name], name), content); err != nil {
				return err
			}
		}

		p.mounted[v.Name] = version
	}

	return nil
}

func (p *pod) filesOf(ctx context.Context, v corev1.VolumeSource) (version string, files map[string][]byte, err error) {
	var items []corev1.KeyToPath
	switch {
	case v.Secret != nil:
		var s corev1.Secret
		if err = p.farm.cached.Get(
			ctx, client.ObjectKey{Namespace: p.Namespace, Name: v.Secret.SecretName}, &s,
		); ptr.Deref(v.Secret.Optional, false) {
			err = client.IgnoreNotFound(err)
		}

		version = s.ResourceVersion
		files = s.Data
		items = v.Secret.Items
	case v.ConfigMap != nil:
		var m corev1.ConfigMap
		err = p.farm.cached.Get(ctx, client.ObjectKey{Namespace: p.Namespace, Name: v.ConfigMap.Name}, &m)
		version = m.ResourceVersion
		files = map[string][]byte{}
		items = v.ConfigMap.Items

		for key, text := range m.Data {
			files[key] = []byte(text)
		}
	}

	if len(items) == 0 {
		return version, files, err
	}

	chosen := map[string][]byte{}
	for _, item := range items {
		chosen[item.Path] = files[item.Key]
	}

	return version, chosen, err
}

func replaceFile(path string, content []byte) error {
	if err := os.WriteFile(path+".new", content, 0o600); err != nil {
		return err
	}

	return os.Rename(path+".new", path)
}
