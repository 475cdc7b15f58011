package login

import (
	"cmp"
	"strconv"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
)

// bindingsDir is the directory in which applications mount connection Secrets, by the convention of the Service Binding
// specification.
const bindingsDir = "/bindings/"

// connectionSecretData returns the data of the connection Secret. All values are text, so that they can also be
// environment variables.
func connectionSecretData(
	l *v1alpha1.SQLServerLogin,
	s declared.Server,
	password string,
	ca []byte,
) (map[string][]byte, error) {
	target := connstr.Target{
		Database:   l.Spec.Connection.Database,
		Login:      l.LoginName(),
		Password:   password,
		Dir:        bindingsDir + l.ConnectionSecretName(),
		Integrated: l.IsWindows(),
	}
	if target.Database == "" && len(l.Spec.Databases) > 0 {
		target.Database = l.Spec.Databases[0].Name
	}

	target.Database = connectionDatabase(s, target.Database)

	data := map[string][]byte{
		"type":         []byte("sqlserver"),
		"provider":     []byte(v1alpha1.ManagedBy),
		"username":     []byte(target.Login),
		"password":     []byte(password),
		connstr.FileCA: ca,
		"ca.pem":       ca, // Go's driver detects the format of a certificate by its file extension
	}
	if l.IsWindows() {
		delete(data, "username")
		delete(data, keyPassword)
	}

	if target.Database != "" {
		data["database"] = []byte(target.Database)
	}

	lead := func(prefix, service string, port int32) error {
		target.Host = service + "." + l.Namespace + ".svc"

		target.Port = cmp.Or(port, v1alpha1.PortTDS)
		data[prefix+"host"], data[prefix+"port"] = []byte(target.Host), []byte(strconv.Itoa(int(target.Port)))
		for key, driver := range map[string]connstr.Driver{
			"uri":      connstr.Go,
			"dotnet":   connstr.DotNet,
			"jdbc-url": connstr.JDBC,
			"odbc":     connstr.ODBC,
			"python":   connstr.Python,
		} {
			text, err := target.For(driver)
			if err != nil {
				return err
			}

			data[prefix+key] = []byte(text)
		}

		return nil
	}
	if i := s.Instance; i != nil {
		return data, lead("", i.ServiceName(), i.Spec.Service.Port)
	}

	if err := lead("", s.Group.ListenerName(), s.Group.Spec.Listener.Port); err != nil {
		return nil, err
	}

	if !s.Group.ReadOnlyListenerEnabled() {
		return data, nil
	}

	target.ReadOnly = true

	return data, lead("ro-", s.Group.ReadOnlyListenerName(), s.Group.Spec.ReadOnlyListener.Port)
}
