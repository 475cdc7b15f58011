# Microsoft's image with full-text search: docs/tasks/configure-sql-server.md#full-text-search
# This project has not tried it.
ARG BASE=mcr.microsoft.com/mssql/server:2025-CU11-ubuntu-24.04
FROM ${BASE}

# Change these two with BASE. BUILD is its label com.microsoft.version: the package must be of the same build as the server.
ARG YEAR=2025
ARG BUILD=17.0.5035.5

USER root
ADD --chmod=644 https://packages.microsoft.com/keys/microsoft.asc /usr/share/keyrings/mssql-server.asc

# The package is only unpacked. The image's server is not registered with dpkg, so apt-get install would replace it by the newest build.
WORKDIR /tmp
RUN set -eu; . /etc/os-release; list=/etc/apt/sources.list.d/mssql-server-fts.list; \
    echo "deb [arch=amd64 signed-by=/usr/share/keyrings/mssql-server.asc] https://packages.microsoft.com/ubuntu/$VERSION_ID/mssql-server-$YEAR $VERSION_CODENAME main" >"$list"; \
    apt-get update; \
    version=$(apt-cache madison mssql-server-fts | tr -d ' ' | cut -d'|' -f2 | grep -m1 "^$BUILD-") || { echo "there is no mssql-server-fts of build $BUILD" >&2; exit 1; }; \
    apt-get download "mssql-server-fts=$version"; \
    dpkg-deb --extract mssql-server-fts_*.deb fts; \
    cp fts/opt/mssql/lib/sqlservr.fts.sfp /opt/mssql/lib/; \
    rm -r fts mssql-server-fts_*.deb "$list" /var/lib/apt/lists/*
WORKDIR /
USER mssql
