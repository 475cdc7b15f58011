package desired

import (
	"reflect"
	"slices"
	"testing"
)

func TestTemplate_HasEverySettingThatNeedsANewPod(t *testing.T) {
	alwaysFromSpec := []string{
		"Edition", "SASecret", "SAKey", "Port", "EndpointPort", "Mounted", "GracePeriod", "Config", "DataClaimVolume",
		"Directory",
	}

	for _, input := range reflect.VisibleFields(reflect.TypeFor[podInputs]()) {
		_, isInTemplate := reflect.TypeFor[Template]().FieldByName(input.Name)
		if isInTemplate == slices.Contains(alwaysFromSpec, input.Name) {
			t.Errorf("%s must be either in Template or in this test's list", input.Name)
		}
	}
}
