package upload

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestChoose_TakesAFolderAsPeopleHaveIt(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()

	short := append([]byte("TAPE"), make([]byte, 999)...)
	short[50], short[51] = 'T'^'P', 'A'^'E'
	for name, content := range map[string]string{
		"FULL/Größe [2] (copy).BAK": "TAPE\x001",
		"LOG/no extension":          "MSSQLBAK\x00",
		"other.sqb":                 "\x00\x01",
		"half.bak":                  string(short),
		"readme.txt":                "hello",
		"FULL/._Größe.BAK":          "\x00\x05\x16\x07",
		".DS_Store":                 "\x00",
		"Thumbs.db":                 "\xd0\xcf\x11",
	} {
		if os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700) != nil ||
			os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600) != nil {
			t.Fatal("cannot write " + name)
		}
	}

	_ = os.Symlink(dir, filepath.Join(dir, "loop")) // needs a privilege on Windows

	c, err := Choose([]string{dir + "/", filepath.Join(dir, "other.sqb")})
	var names []string
	for _, f := range c.Files {
		names = append(names, f.Name)
	}

	if want := []string{"Größe [2] (copy).BAK", "no extension", "other.sqb"}; err != nil || !slices.Equal(names, want) {
		t.Fatalf("chose %q, %v", names, err)
	}

	if len(c.LeftOut) != 1 {
		t.Fatalf("left out %q, want one file", c.LeftOut)
	}

	if !strings.Contains(c.LeftOut[0], "readme.txt is a text file") {
		t.Errorf("left out %q, want readme.txt as a text file", c.LeftOut)
	}

	if len(c.Damaged) != 1 {
		t.Fatalf("damaged %q, want one file", c.Damaged)
	}

	if !strings.Contains(c.Damaged[0], "half.bak is cut short") {
		t.Errorf("damaged %q, want half.bak as cut short", c.Damaged)
	}

	if id := ID(c.Files, "a"); !ValidID(id) || id == ID(c.Files, "b") || id == ID(c.Files[1:], "a") {
		t.Errorf("the ID %s does not tell uploads apart", id)
	}
}
