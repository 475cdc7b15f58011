package cmdline

// APIVersion of the plugin's documents; within it there are only additions.
const APIVersion = "cli.kubectl-mssql.io/v1"
