package logs

import "testing"

func TestParse_ReadsOurJSONAndLeavesTextAlone(t *testing.T) {
	t.Parallel()

	for name, tc := range map[string]struct{ raw, level, text string }{
		"our JSON": {
			raw:   `2026-08-22T08:15:17.5Z {"level":"error","ts":"x","msg":"renew failed","replica":"demo-0","attempt":2}` + "\n",
			level: "error",
			text:  "renew failed attempt=2 replica=demo-0",
		},
		"SQL Server text": {
			raw:   "2026-08-22T08:15:17.5Z 2026-08-22 08:15:17.50 spid9s Recovery is complete.\n",
			level: "",
			text:  "2026-08-22 08:15:17.50 spid9s Recovery is complete.",
		},
		"JSON of others": {raw: `2026-08-22T08:15:17.5Z {"a":1}`, level: "", text: `{"a":1}`},
		"broken JSON":    {raw: `2026-08-22T08:15:17.5Z {"msg":`, level: "", text: `{"msg":`},
		"SQL Server's error is text as well": {
			raw:   "2026-08-22T08:15:17.5Z 2026-08-22 08:15:17.50 spid9s Error: 9002, Severity: 17, State: 9.",
			level: "",
			text:  "2026-08-22 08:15:17.50 spid9s Error: 9002, Severity: 17, State: 9.",
		},
		"no time stamp": {
			raw:   "unable to retrieve container logs",
			level: "",
			text:  "unable to retrieve container logs",
		},
	} {
		l := Parse("demo-0", tc.raw)
		if l.Level != tc.level || l.Text != tc.text {
			t.Errorf("%s: level %q text %q", name, l.Level, l.Text)
		}
	}
}

func TestKeep_ErrorsPassEveryFilter(t *testing.T) {
	t.Parallel()

	if !IsAtLeastLevel(Line{Level: "error"}, "error") {
		t.Error("--level error hides an error")
	}

	if IsAtLeastLevel(Line{Level: "info"}, "error") {
		t.Error("--level error shows an info line")
	}

	if IsAtLeastLevel(Line{}, "error") {
		t.Error("--level error shows a line without a level")
	}

	if IsAtLeastLevel(Line{Level: "debug"}, "info") {
		t.Error("--level info shows a debug line")
	}

	if !IsAtLeastLevel(Line{}, "info") {
		t.Error("--level info hides a line without a level")
	}
}

func TestClassifier_AnErrorIsItsNumberAndItsText(t *testing.T) {
	t.Parallel()

	var c classifier
	for i, tt := range []struct{ text, want string }{
		{text: "2026-08-22 08:15:17.50 spid9s Error: 9002, Severity: 17, State: 9.", want: "error"},
		{text: "2026-08-22 08:15:17.50 spid9s The transaction log for database 'crm' is full.", want: "error"},
		{text: "2026-08-22 08:15:17.51 spid9s Recovery is complete.", want: ""},
		{text: "2026-08-22 08:15:17.52 spid9s Error: 1480, Severity: 10, State: 0.", want: ""},
		{text: "2026-08-22 08:15:17.52 spid9s The database role changes.", want: ""},
		{text: "2026-08-22 08:15:17.53 spid7s Error: 9002, Severity: 17, State: 9.", want: "error"},
		{text: "2026-08-22 08:15:17.53 spid9s A line of another session.", want: ""},
	} {
		if got := c.assignLevel(Line{Text: tt.text, Server: true}); got.Level != tt.want {
			t.Errorf("line %d %q: level %q, want %q", i, tt.text, got.Level, tt.want)
		}
	}
}

func TestConcerns_FindsTheGroupAndItsReplicasOnly(t *testing.T) {
	t.Parallel()

	for raw, want := range map[string]bool{
		`{"msg":"x","ag":"demo"}`:                                                     true,
		`2026-08-22T08:15:17.5Z {"msg":"x","replica":"demo-1"}`:                       true,
		`{"msg":"x","ag":"prod/demo"}`:                                                true,
		`{"msg":"x","SQLServerAvailabilityGroup":{"name":"demo","namespace":"prod"}}`: true,
		`{"msg":"x","ag":"demonstration"}`:                                            false,
		`{"msg":"x","ag":"other"}`:                                                    false,
		`{"msg":"x","namespace":"test","name":"demo"}`:                                false,
		`{"msg":"demo","ag":"other"}`:                                                 false,
		`{"msg":"x","group":"demo-7"}`:                                                false,
		`no JSON about "demo"`:                                                        false,
	} {
		if got := IsAboutResource(raw, "prod", "demo", "demo-0", "demo-1"); got != want {
			t.Errorf("%s: %v, want %v", raw, got, want)
		}
	}
}

func TestIsAboutResource_ReadsTheNamespaceAtAnyDepth(t *testing.T) {
	t.Parallel()

	for raw, want := range map[string]bool{
		`{"msg":"x","object":{"name":"demo","namespace":"test"}}`:                false,
		`{"msg":"x","event":{"regarding":{"name":"demo-1","namespace":"test"}}}`: false,
		`{"msg":"x","objects":[{"name":"demo","namespace":"test"}]}`:             false,
		`{"msg":"x","object":{"name":"demo","namespace":"prod"}}`:                true,
		`{"msg":"x","name":"demo","namespace":"prod","to":{"namespace":"test"}}`: true,
	} {
		if got := IsAboutResource(raw, "prod", "demo", "demo-0", "demo-1"); got != want {
			t.Errorf("%s: %v, want %v", raw, got, want)
		}
	}
}

func TestIsAboutResource_DoesNotTakeANamespaceForAName(t *testing.T) {
	t.Parallel()

	if IsAboutResource(`{"msg":"x","namespace":"shop","group":"other"}`, "shop", "shop", "shop-0") {
		t.Error("a line about another group in the namespace shop counts for the group shop")
	}
}

func TestIsAboutResource_KnowsAReplicaThatAppearsLater(t *testing.T) {
	t.Parallel()

	for raw, want := range map[string]bool{
		`{"msg":"x","replica":"demo-7"}`:   true,
		`{"msg":"x","pod":"prod/demo-7"}`:  true,
		`{"msg":"x","replica":"demo-7-0"}`: false,
	} {
		if got := IsAboutResource(raw, "prod", "demo", "demo-0", "demo-1"); got != want {
			t.Errorf("%s: %v, want %v", raw, got, want)
		}
	}
}

func FuzzParse_NeverPanics(f *testing.F) {
	f.Add(`2026-08-22T08:15:17.5Z {"msg":"x","a":[1,{"b":null}]}`)
	f.Fuzz(func(_ *testing.T, raw string) { Parse("x", raw) })
}

func TestIsAboutResource_KnowsANewReplicaOfAGroupWithALongName(t *testing.T) {
	t.Parallel()

	if !IsAboutResource(`{"msg":"x","replica":"cluste-mvhbqh-7"}`, "prod", "cluster-sample", "cluste-mvhbqh-0") {
		t.Error("a line about the replica does not count for its group")
	}
}
