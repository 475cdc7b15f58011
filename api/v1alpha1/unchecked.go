package v1alpha1

// ReasonNotChecked means that a condition is Unknown, because the operator cannot read what it depends on.
const ReasonNotChecked = "NotChecked"
