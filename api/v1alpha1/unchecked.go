package v1alpha1

// ReasonNotChecked: a condition is Unknown, because the operator cannot read what it rests on.
const ReasonNotChecked = "NotChecked"
