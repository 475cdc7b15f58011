// Connects with the string in the first line of the input, sends the rest, and prints the first row as JSON.
const sql = require('mssql');

const [line, ...query] = require('fs').readFileSync(0, 'utf8').split('\n');
const config = sql.ConnectionPool.parseConnectionString(line);
config.options.serverName = process.env.SERVER_NAME; // the package knows no HostNameInCertificate

sql.connect(config)
  .then((pool) => pool.request().query(query.join('\n')).then((r) => {
    process.stdout.write(JSON.stringify(r.recordset[0]));
    return pool.close();
  }))
  .catch((e) => {
    process.stderr.write(String(e && e.stack || e) + '\n');
    process.exit(1);
  });
