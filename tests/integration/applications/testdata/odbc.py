# Connects with the string in the first line of the input, sends the rest, and prints the first row as JSON.
import json
import sys

import pyodbc

line, query = sys.stdin.read().split("\n", 1)
login, db = pyodbc.connect(line).execute(query).fetchone()
print(json.dumps({"login": login, "db": db}))
