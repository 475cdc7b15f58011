package advice

import "strings"

// Object builds kubectl's own commands for an object.
type Object struct{ namespace, kind, name string }

// On returns a builder of kubectl commands for an object. name may be several names, separated by spaces.
func On(namespace, kind, name string) Object {
	return Object{namespace: namespace, kind: kind, name: name}
}

func (o Object) kubectlCommand(verb string, args ...string) string {
	return kubectlCommand(o.namespace, append([]string{verb, o.kind, o.name}, args...)...)
}

func kubectlCommand(namespace string, args ...string) string {
	return "kubectl " + strings.Join(args, " ") + " -n " + namespace
}

// List lists the objects of a kind in a namespace.
func List(namespace, kind string) string { return kubectlCommand(namespace, "get", kind) }

// ListWebhooks lists the admission webhooks of the cluster.
const ListWebhooks = "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations"

// EditPolicyBinding opens the binding of a ValidatingAdmissionPolicy in an editor.
func EditPolicyBinding(name string) string {
	return "kubectl edit validatingadmissionpolicybinding " + Quote(name)
}

// EditAll opens the objects of a kind in a namespace in an editor.
func EditAll(namespace, kind string) string { return kubectlCommand(namespace, "edit", kind) }

// Describe shows the object with its events.
func (o Object) Describe() string { return o.kubectlCommand("describe") }

// Edit opens the object in an editor.
func (o Object) Edit() string { return o.kubectlCommand("edit") }

// Delete deletes the object.
func (o Object) Delete() string { return o.kubectlCommand("delete") }

// SetFields returns the command that sets fields of the object's spec. They are members of a JSON object, such as
// "paused":true, without single quotes.
func (o Object) SetFields(members ...string) string {
	return o.kubectlCommand("patch") + ` --type merge -p '{"spec":{` + strings.Join(members, ",") + `}}'`
}

// Patch returns the command that applies a JSON patch. The operations are JSON objects without single quotes.
func (o Object) Patch(operations ...string) string {
	return o.kubectlCommand("patch") + ` --type json -p '[` + strings.Join(operations, ",") + `]'`
}

// RemoveField returns the command that removes a field from the object's spec.
func (o Object) RemoveField(field string) string { return o.SetFields(`"` + field + `":null`) }

// RemoveStatusFields returns the command that removes fields from the object's status.
func (o Object) RemoveStatusFields(fields ...string) string {
	return o.kubectlCommand("patch") + ` --subresource status --type merge -p '{"status":{"` +
		strings.Join(fields, `":null,"`) + `":null}}'`
}

// Label adds a label.
func (o Object) Label(key, value string) string { return o.kubectlCommand("label", key+"="+value) }

// Mark adds a label with the value true.
func (o Object) Mark(key string) string { return o.kubectlCommand("label") + " " + key + "=true" }

// Relabel adds or replaces a label.
func (o Object) Relabel(key, value string) string {
	return o.kubectlCommand("label", key+"="+value, "--overwrite")
}

// Annotate adds or replaces an annotation.
func (o Object) Annotate(key, value string) string {
	return o.kubectlCommand("annotate") + " " + key + "=" + value + " --overwrite"
}

// Confirm adds an annotation with the value true.
func (o Object) Confirm(key string) string { return o.kubectlCommand("annotate", key+"=true") }

// RemoveAnnotation removes an annotation.
func (o Object) RemoveAnnotation(key string) string { return o.kubectlCommand("annotate", key+"-") }

// Request returns the command that sends the operator a request, by writing it into the annotation with this key.
func (o Object) Request(key, id, kind string) string {
	return o.kubectlCommand("annotate", key+`='{"id":"`+id+`","kind":"`+kind+`"}'`, "--overwrite")
}

// RetrySetup has the operator try the failed steps of a group's setup again. handledID is that of the last request
// that the operator has handled. The command has another one, because it would be ignored otherwise.
func RetrySetup(s Server, handledID string) string {
	id := "again-1"
	if id == handledID {
		id = "again-2"
	}

	return On(s.namespace, "sqlag", s.name).Request("kubectl-mssql.io/request", id, "rebootstrap")
}

// DeletePVCAndPod deletes a PVC and the pod that holds it.
func DeletePVCAndPod(namespace, claim, pod string) string {
	return kubectlCommand(namespace, "delete", "pvc/"+claim, "pod/"+pod)
}

// ListStorageClasses returns the command that shows the StorageClasses of the cluster.
func ListStorageClasses() string { return "kubectl get storageclass" }

// ListVolumes lists the PersistentVolumes.
func ListVolumes() string { return "kubectl get pv" }

// DescribeNodes returns the command that shows what each node has free, and its taints.
func DescribeNodes() string { return "kubectl describe nodes" }

// ListNodeLabels returns the command that shows the labels of each node.
func ListNodeLabels() string { return "kubectl get nodes --show-labels" }

// DescribeNode returns the command that shows the state of a node.
func DescribeNode(node string) string { return "kubectl describe node " + node }

// ResizeCompute returns the command that sets CPU and memory. A flag is left out if its value is "".
func (s Server) ResizeCompute(cpu, memory string) string {
	var flags []string
	if cpu != "" {
		flags = append(flags, "--cpu", cpu)
	}

	if memory != "" {
		flags = append(flags, "--memory", memory)
	}

	return s.pluginCommand("resize", flags...)
}

// SaveFile returns the command that copies a file from a pod to a local file, for which it has the placeholder FILE.
func SaveFile(namespace, pod, path string) string {
	return kubectlCommand(namespace, "exec", pod) + " -- cat " + path + " > FILE"
}

// SecretFromFile returns the command that creates a Secret from a local file, for which it has the placeholder FILE.
func SecretFromFile(namespace, name, key string) string {
	return kubectlCommand(namespace, "create secret generic", name) + " --from-file=" + key + "=FILE"
}

// TLSSecret creates a Secret from two local files, for which it has placeholders.
func TLSSecret(namespace, name string) string {
	return kubectlCommand(namespace, "create secret tls", name) + " --cert=CERT_FILE --key=KEY_FILE"
}

// RetainVolume keeps a PersistentVolume when its PVC is deleted.
func RetainVolume(name string) string {
	return "kubectl patch pv " + name + ` -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`
}

// FreeVolumes lets the next PVCs with the names of the deleted ones bind Released PersistentVolumes.
func FreeVolumes(names ...string) string {
	return "kubectl patch pv " + strings.Join(names, " ") +
		` --type merge -p '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}'`
}

// SecretFromLiteral creates a Secret from a value that the user fills in.
func SecretFromLiteral(namespace, name, key string) string {
	return kubectlCommand(namespace, "create secret generic", name) + " --from-literal=" + key + "='…'"
}

// Uncordon lets a node take pods again.
func Uncordon(node string) string { return "kubectl uncordon " + node }

// TaintOutOfService returns the command with which an administrator confirms that a node is powered off.
func TaintOutOfService(node string) string {
	return "kubectl taint node " + node + " node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"
}

// RemoveOutOfServiceTaint lets nodes that are back take pods again. Kubernetes never removes that taint.
func RemoveOutOfServiceTaint(nodes ...string) string {
	return "kubectl taint node " + strings.Join(nodes, " ") + " node.kubernetes.io/out-of-service-"
}

// AnnotateStorageClass sets an annotation of a StorageClass to true.
func AnnotateStorageClass(class, key string) string {
	return "kubectl annotate storageclass " + class + " " + key + "=true --overwrite"
}

// DescribeAttachment shows a VolumeAttachment with the error of its driver.
func DescribeAttachment(name string) string { return "kubectl describe volumeattachment " + name }
