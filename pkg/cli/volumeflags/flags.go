package volumeflags

import (
	"fmt"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// Flags holds what was typed for each kind of volume.
type Flags struct {
	values map[v1alpha1.VolumeKind]*flagValues
}

// flagValues holds the unparsed values of the flags for one kind of volume.
type flagValues struct{ size, maxSize, class string }

// VolumeRequest is what the flags ask of one volume. What they leave out is nil or empty.
type VolumeRequest struct {
	Kind          v1alpha1.VolumeKind
	Size, MaxSize *resource.Quantity
	Class         string
}

// AddForResize adds the flags for the sizes and the limits.
func (f *Flags) AddForResize(fl *pflag.FlagSet) {
	f.addLimits(fl)

	for kind, t := range f.values {
		fl.StringVar(&t.size, kind.SizeFlag(), "", fmt.Sprintf("Size of each %s volume; it can only grow", kind))
	}
}

// AddForCreate adds the flags for the limits, and for the size and StorageClass of each volume but the data volume.
func (f *Flags) AddForCreate(fl *pflag.FlagSet) {
	f.addLimits(fl)

	for kind, what := range map[v1alpha1.VolumeKind]string{
		v1alpha1.VolumeLog:    "transaction logs, which cannot be added later",
		v1alpha1.VolumeTempDB: "tempdb",
		v1alpha1.VolumeBackup: "backup files",
	} {
		fl.StringVar(&f.values[kind].size, kind.SizeFlag(), "",
			"Size of a separate volume for "+what+"; by default none")
		fl.StringVar(&f.values[kind].class, kind.SizeFlag()+"-class", "",
			fmt.Sprintf("StorageClass of the %s volume; by default that of the data volume", kind))
	}
}

// addLimits initializes f.values, and adds a flag for the limit of automatic expansion of each kind of volume.
func (f *Flags) addLimits(fl *pflag.FlagSet) {
	f.values = map[v1alpha1.VolumeKind]*flagValues{}
	for _, kind := range v1alpha1.VolumeKinds() {
		f.values[kind] = &flagValues{}
		fl.StringVar(&f.values[kind].maxSize, kind.MaxSizeFlag(), "",
			fmt.Sprintf("Size up to which each %s volume is expanded automatically", kind))
	}
}

// Parse returns a wish for each volume that a flag concerns, in the order of api.VolumeKinds.
func (f *Flags) Parse() ([]VolumeRequest, error) {
	var wishes []VolumeRequest
	var err error

	for _, kind := range v1alpha1.VolumeKinds() {
		values := f.values[kind]
		if values == nil || *values == (flagValues{}) {
			continue
		}

		wish := VolumeRequest{Kind: kind, Class: values.class}
		if wish.Size, err = ParseSize(kind.SizeFlag(), values.size); err != nil {
			return nil, err
		}

		if wish.MaxSize, err = ParseSize(kind.MaxSizeFlag(), values.maxSize); err != nil {
			return nil, err
		}

		wishes = append(wishes, wish)
	}

	return wishes, nil
}

// ParseSize reads the value of a flag for a size. It returns nil for an empty one.
func ParseSize(flag, text string) (*resource.Quantity, error) {
	if text == "" {
		return nil, nil
	}

	size, err := resource.ParseQuantity(text)
	if err != nil || size.Sign() <= 0 {
		return nil, exit.Errorf(exit.Usage, "write it as --"+flag+" 50Gi",
			"--%s must be a quantity above zero, got %q", flag, text)
	}

	const mib = 1 << 20
	hasNoUnit := strings.Trim(text, "0123456789.") == ""
	if size.Value() < mib && hasNoUnit {
		return nil, exit.Errorf(exit.Usage, "write it as --"+flag+" "+text+"Gi",
			"--%s %s has no unit, and means bytes", flag, text)
	}

	// Round a fraction of a byte up to whole MiB. Otherwise Kubernetes would write 1.1Gi as 1181116006400m.
	if size.CmpInt64(size.Value()) != 0 {
		size = *resource.NewQuantity((size.Value()+mib-1)/mib*mib, resource.BinarySI)
	}

	return &size, nil
}

// CheckLimit returns an error with this exit code if a volume would be larger than its limit of automatic growth.
func CheckLimit(code exit.Code, v v1alpha1.Volume) error {
	if v.MaxSize == nil || v.MaxSize.Cmp(v.Size) >= 0 {
		return nil
	}

	return exit.Errorf(code, fmt.Sprintf("use at least --%s %s", v.Kind.MaxSizeFlag(), &v.Size),
		"the %s volume of %s would be larger than its limit of automatic growth, %s", v.Kind, &v.Size, v.MaxSize)
}
