# Connects with the URL in the first line of the input, sends the rest, and prints the first row as JSON.
import json
import sys

import pyodbc
import sqlalchemy

line, query = sys.stdin.read().split("\n", 1)
url = sqlalchemy.engine.make_url(line)
# The dialect asks the server for much that has nothing to do with the string: only its way from URL to ODBC is used.
arguments, options = url.get_dialect()().create_connect_args(url)
login, db = pyodbc.connect(*arguments, **options).execute(query).fetchone()
print(json.dumps({"login": login, "db": db}))
