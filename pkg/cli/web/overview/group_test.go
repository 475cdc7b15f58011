package overview

import (
	"fmt"
	"image"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func openGroup(t *testing.T, w *fakeCluster) web.Look {
	return Group(w.collector()).Open(t.Context(), target("g000"))
}

func TestGroup_AnswersTheThreeQuestions(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		expect(
			t,
			read(t, openGroup(t, newFakeCluster(1))),
			"g000-rw:1433: writes OK, routes to g000-0",
			"zone of-node1",
			"g000-2 takes over without data loss",
			"kubectl mssql failover g000 --to g000-2 -n prod",
			"possible loss 41m · restorable from 1999-03-04T12:00:00",
		)
	})
}

func TestGroup_PromisesATakeoverOnlyIfTheOperatorDoes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		type group = v1alpha1.SQLServerAvailabilityGroup

		for want, edit := range map[string]func(*group){
			"Writes stop": func(g *group) { g.Status.Conditions[1].Status = "False" },
			"Unknown":     func(g *group) { g.Status.Conditions[1].Status = "Unknown" },
			"No automatic failover": func(g *group) {
				g.Annotations = map[string]string{v1alpha1.AnnotationPaused: "true"}
			},
			"A secondary takes": func(g *group) { g.Status.Elected = "" },
		} {
			w := newFakeCluster(1)
			w.change(0, edit)
			expect(t, read(t, openGroup(t, w)), "If the primary fails now "+want)
		}
	})
}

func TestGroup_KeepsNamesText(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const name = `"><img src=x onerror=alert(1)>`
		w := newFakeCluster(1)
		w.database = name
		w.change(0, func(g *v1alpha1.SQLServerAvailabilityGroup) {
			g.Status.Phase = v1alpha1.PhaseDegraded
			g.Status.Reason = name
			r := &g.Status.ReplicaStatuses[1]
			r.Node = name
			r.State = name
			r.Message = name
		})

		look := openGroup(t, w)
		if v, _ := look(t.Context()); strings.Contains(string(v.Body), "<img") {
			t.Errorf("a name became markup:\n%s", v.Body)
		}

		expect(t, read(t, look), name+" synchronized")
	})
}

func TestGroup_IsNotSlowedByADeadNode(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster(1)
		w.fail("g000-0", errHangs)
		look := openGroup(t, w)
		read(t, look)

		for range 5 {
			time.Sleep(time.Second)
			start := time.Now()
			expect(t, read(t, look), "g000-0: no response in time")

			if took := time.Since(start); took > optionalDataTimeout {
				t.Errorf("a look took %s", took)
			}
		}

		w.fail("g000-0", nil)
		time.Sleep(cluster.ManagerTimeout)
		read(t, look)

		if page := read(t, look); strings.Contains(page, "no response") {
			t.Errorf("the node is back, but the page says: %s", page)
		}
	})
}

func TestGroup_DoesNotRepeatRefusedRequests(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster(1)
		w.fail("nodes", errForbidden)
		w.fail("reports", cluster.ErrManagersForbidden)

		look := openGroup(t, w)
		for range 3 {
			expect(t, read(t, look), "zones: you are not allowed to list nodes",
				"you are not allowed to get pods/proxy")
			time.Sleep(forbiddenCacheTime / 3)
		}

		if nodes, reports := w.count("nodes"), w.count("reports"); nodes != 1 || reports != 3 {
			t.Errorf("%d requests for nodes and %d for reports", nodes, reports)
		}

		w.fail("nodes", nil)
		w.fail("reports", nil)
		expect(t, read(t, look), "zone of-node0", "lag 0s")
	})
}

func TestGrid_ShowsWhatIsBehindAmongManyDatabases(t *testing.T) {
	t.Parallel()

	d := &status.Document{
		Primary:        "a",
		Replicas:       []status.ReplicaRow{{Name: "a"}, {Name: "witness", Mode: "config"}},
		DatabasesTotal: 200,
	}
	for i := range 200 {
		d.Databases = append(d.Databases, status.Database{
			Name:    fmt.Sprintf("db%03d", i),
			Replica: "a",
			InStep:  i != 177,
		})
	}

	g := newGrid(d, target("g"))
	if g.Rows[0].Name != "db177" {
		t.Errorf("the grid starts with %s, want db177", g.Rows[0].Name)
	}

	if len(g.Rows)+g.More != 200 {
		t.Errorf("the grid has %d rows and %d more, want 200 in all", len(g.Rows), g.More)
	}

	if g.More == 0 {
		t.Errorf("the grid leaves out none of its %d rows", len(g.Rows))
	}

	if len(g.Replicas) != 1 {
		t.Errorf("the grid has the columns %v, want one", g.Replicas)
	}
}

func TestDrawings_HaveRoomForEverything(t *testing.T) {
	t.Parallel()

	area := func(r rect) image.Rectangle { return image.Rect(r.X, r.Y, r.right(), r.bottom()) }
	for n := 1; n <= 9; n++ {
		for nodes := 1; nodes <= n; nodes++ {
			top := topology{Services: []service{{routesTo: []string{"0"}}, {}}}
			for i := range n {
				r := replica{
					Name:    fmt.Sprint(i),
					Node:    fmt.Sprint("node", i%nodes),
					zone:    []string{"", "a", "b"}[i%nodes%3],
					primary: i == 0,
				}
				if i > 0 {
					r.Link = &link{}
				}

				top.Replicas = append(top.Replicas, r)
			}

			for _, d := range top.Drawings() {
				taken := []image.Rectangle{area(d.Services[0].rect), area(d.Services[1].rect)}
				for _, b := range d.Boxes {
					taken = append(taken, area(b.rect))
					for _, f := range d.Frames {
						if own := f.Name == b.Node || f.Name == b.zone; own != area(b.rect).In(area(f.rect)) {
							t.Errorf("%s, %d replicas on %d nodes: replica %s is misplaced to %s %s",
								d.Class, n, nodes, b.Name, f.Kind, f.Name)
						}
					}
				}

				for i, a := range taken {
					for _, b := range taken[:i] {
						if a.Overlaps(b) || !a.In(image.Rect(d.X, 0, d.X+d.W, d.H)) {
							t.Errorf("%s, %d replicas on %d nodes: %v overlaps %v or the edge", d.Class, n, nodes, a, b)
						}
					}
				}

				if len(d.Boxes) != n || len(d.Arrows) != n {
					t.Errorf("%s, %d replicas: %d boxes and %d arrows", d.Class, n, len(d.Boxes), len(d.Arrows))
				}
			}
		}
	}
}

func TestGroup_EstimatesTheOutageAndShowsRecoveries(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster(1)
		w.backlog = &ag.Backlog{
			Open: &ag.OpenTransactions{Database: "orders", LogBytes: 2000 << 20},
			Work: []ag.Work{{
				Database:    "stock",
				Kind:        ag.WorkRecovering,
				Percent:     new(40),
				LeftSeconds: new(int64(50)),
			}},
		}
		expect(t, read(t, openGroup(t, w)), "redo time on g000-2 unknown, roughly 40s of rollback in orders",
			"stock on g000-0 recovering 40% · about 50s left")
	})
}

func TestGroup_BeginsWithTheCauseAndOffersNoFailoverWhileCommitsWait(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster(1)
		w.fail("reports", cluster.ErrManagersForbidden)
		w.change(0, func(g *v1alpha1.SQLServerAvailabilityGroup) {
			blocked(g)
			g.Status.PrimaryReplica = "g000-0"
			g.Status.ReplicaStatuses[0].Reachable = true
			g.Status.ReplicaStatuses[1] = v1alpha1.ReplicaStatus{Name: "g000-1", FailoverRefusal: "R13: no response"}
			g.Status.Blocks = []v1alpha1.CurrentBlock{{
				Reason:   ag.ReasonCommitsWait,
				Topic:    v1alpha1.TopicFailover,
				WaitsFor: v1alpha1.WaitsForRepair,
				Message:  "commits wait",
			}}
		})

		view, err := openGroup(t, w)(t.Context())
		if err != nil || !strings.HasPrefix(view.Summary, "✖ Writes down") {
			t.Fatalf("the summary is %q: %v", view.Summary, err)
		}

		body := string(view.Body)
		if _, rest, _ := strings.Cut(body, "<code>"); !strings.HasPrefix(rest, "kubectl describe pod g000-1") {
			t.Errorf("the first command is not the first step: %s", body)
		}

		for _, text := range []string{"R13", "Failover", ag.ReasonCommitsWait} {
			if strings.Contains(body, text) {
				t.Errorf("the page has %q: %s", text, body)
			}
		}
	})
}
