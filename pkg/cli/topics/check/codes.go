package check

// Codes of the rows. They are part of the interface: pkg/messages/reasons explains each.
const (
	CodeUnreachable    = "MSSQL5001"
	CodeOldKubernetes  = "MSSQL5002"
	CodeLocalClock     = "MSSQL5003"
	CodeNodeClock      = "MSSQL5004"
	CodeNoNode         = "MSSQL5005"
	CodeLittleMemory   = "MSSQL5006"
	CodeNoStorageClass = "MSSQL5007"
	CodeNoExpansion    = "MSSQL5008"
	CodePermission     = "MSSQL5009"
	CodeForeignOwner   = "MSSQL5010"
	CodeCRDConflict    = "MSSQL5011"
	CodeOtherOperator  = "MSSQL5012"
	CodeNamespaceGone  = "MSSQL5013"
	CodeOpenShift      = "MSSQL5014"
	CodeCannotCheck    = "MSSQL5099"

	CodeNotInstalled  = "MSSQL5101"
	CodeSkew          = "MSSQL5102"
	CodeCRDMissing    = "MSSQL5103"
	CodeStoredVersion = "MSSQL5104"
	CodeNotReady      = "MSSQL5105"
	CodeLeaderLock    = "MSSQL5106"
	CodeOperatorRules = "MSSQL5107"
	CodeNoSettings    = "MSSQL5108"
	CodeDeprecatedAPI = "MSSQL5109"
	CodeCRDOutdated   = "MSSQL5110"

	CodeControllersShareNode = "MSSQL5111"

	CodeVerdict       = "MSSQL5201"
	CodeNotSafe       = "MSSQL5202"
	CodeNoLease       = "MSSQL5203"
	CodeNotRenewed    = "MSSQL5204"
	CodeNoWriteLease  = "MSSQL5205"
	CodeCertificate   = "MSSQL5206"
	CodeVolume        = "MSSQL5207"
	CodeBudget        = "MSSQL5208"
	CodeSpread        = "MSSQL5209"
	CodeSecretMissing = "MSSQL5210"
	CodeUnwatched     = "MSSQL5211"
	CodeEdition       = "MSSQL5212"
	CodeNoMemoryLimit = "MSSQL5213"
	CodeSingleReplica = "MSSQL5214"
	CodeNoAlerts      = "MSSQL5215"
	CodeNoEviction    = "MSSQL5216"

	CodeLogDiscarded     = "MSSQL5217"
	CodeKeyNotSaved      = "MSSQL5218"
	CodeStoreUnencrypted = "MSSQL5219"
	CodeUnchecked        = "MSSQL5220"

	CodeBeyondEdition = "MSSQL5230"
	CodeAutoClose     = "MSSQL5231"
	CodeMovingTag     = "MSSQL5232"

	CodePaidWitness          = "MSSQL5234"
	CodeNoDeletionProtection = "MSSQL5235"
	CodeNoWitness            = "MSSQL5246"

	CodeManyDatabases = "MSSQL5245"

	CodeServicePrincipal = "MSSQL5250"
	CodeAccountLookUp    = "MSSQL5251"

	CodeJobFailed = "MSSQL5260"
	CodeOneZone   = "MSSQL5261"

	CodeFallbackRefused = "MSSQL5262"
	CodeWitnessOfNone   = "MSSQL5263"
)
