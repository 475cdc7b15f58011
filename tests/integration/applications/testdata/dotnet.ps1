# Connects with the string in the first line of the input, sends the rest, and prints the first row as JSON.
$ErrorActionPreference = 'Stop'
[Console]::InputEncoding = [Console]::OutputEncoding = [Text.UTF8Encoding]::new($false)
$connection = [Data.SqlClient.SqlConnection]::new([Console]::In.ReadLine())
$connection.Open()
$command = $connection.CreateCommand()
$command.CommandText = [Console]::In.ReadToEnd()
$reader = $command.ExecuteReader()
$null = $reader.Read()
@{ login = $reader.GetString(0); db = $reader.GetString(1) } | ConvertTo-Json -Compress -EscapeHandling EscapeNonAscii
$connection.Close()
