package login

import (
	"context"
	"maps"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

// secretPollInterval is the interval between checks of the users' Secrets. It leaves time to set a new
// password within a minute.
const secretPollInterval = 50 * time.Second

// secretWatch notices changes of the Secrets that passwordSecretRef names. The cache does not hold those,
// because the operator watches only its own Secrets. A check reads one Secret's metadata, whereas a pass
// makes the instance manager log in.
type secretWatch struct {
	mu   sync.Mutex
	seen map[client.ObjectKey]seenSecret // by login
}

// seenSecret is the Secret from which a login's last pass took the password.
type seenSecret struct {
	name, version string
	// hasChanged is true once a poll has found another version, or none.
	hasChanged bool
}

// watchSecret watches a Secret for a login, until the login's next pass.
func (w *secretWatch) watchSecret(login client.ObjectKey, secret seenSecret) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.seen == nil {
		w.seen = map[client.ObjectKey]seenSecret{}
	}

	w.seen[login] = secret
}

// stopWatching returns the Secret that was watched for a login. It is empty if there was none.
func (w *secretWatch) stopWatching(login client.ObjectKey) seenSecret {
	w.mu.Lock()
	defer w.mu.Unlock()

	secret := w.seen[login]
	delete(w.seen, login)

	return secret
}

// asSource returns an event source for a controller. It polls the watched Secrets in the background, and queues each
// login whose Secret has changed.
func (w *secretWatch) asSource(live client.Reader) source.Source {
	return source.Func(func(ctx context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		go w.run(ctx, live, q.Add)
		return nil
	})
}

// run calls wake for each login whose Secret has changed or is gone, until ctx ends.
func (w *secretWatch) run(ctx context.Context, live client.Reader, wake func(reconcile.Request)) {
	const pollAtOnce = false

	// The only possible error is that ctx has ended.
	_ = wait.PollUntilContextCancel(ctx, secretPollInterval, pollAtOnce, func(ctx context.Context) (bool, error) {
		w.pollSecrets(ctx, live, wake)
		return false, nil
	})
}

// pollSecrets reads the metadata of each watched Secret once, and calls wake for the logins whose Secret has changed or
// is gone.
func (w *secretWatch) pollSecrets(ctx context.Context, live client.Reader, wake func(reconcile.Request)) {
	w.mu.Lock()
	all := maps.Clone(w.seen)
	w.mu.Unlock()

	for login, seen := range all {
		secret := &metav1.PartialObjectMetadata{}
		secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
		err := live.Get(ctx, client.ObjectKey{Namespace: login.Namespace, Name: seen.name}, secret)
		// After another error the next poll asks again: a pass could not read the Secret either.
		if client.IgnoreNotFound(err) == nil && secret.ResourceVersion != seen.version {
			seen.hasChanged = true
			w.watchSecret(login, seen)
			wake(reconcile.Request{NamespacedName: login})
		}
	}
}
