/** An app for the tutorial's stack file. Unlike the example, it confirms each order by its id, and can have defects. */

/** The image of PostgreSQL has both psql and httpd. */
export const DOCKERFILE = `FROM postgres:15
COPY shop release /usr/local/bin/
STOPSIGNAL SIGTERM`;

/**
 * The file "release" has its version and its defect. The project's folder "texts" has the version too, and an answer
 * names both if they differ. An order is confirmed only after its commit.
 */
export const APP = String.raw`#!/bin/sh -e
read version defect </usr/local/bin/release
sql() { PGHOST=db PGUSER=shop PGCONNECT_TIMEOUT=45 PGPASSWORD=$(cat /run/secrets/db_password) psql -qAtc "$1"; }
case "$1" in
  migrate)
    [ $defect != migration ]
    sql 'CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY, shipped boolean DEFAULT false)' ;;
  worker)
    while sleep 5; do sql 'UPDATE orders SET shipped = true WHERE NOT shipped RETURNING id' >>/receipts/all || true; done ;;
  web)
    [ $defect != crash ]
    mkdir -p /tmp/www/cgi-bin; cd /tmp/www; touch health; ln -sf "$0" cgi-bin/order; exec httpd -f -p 8080 ;;
  flood)
    for second in $(seq 15); do head -c 300000 /dev/urandom | base64 -w 2000; sleep 1; done >/proc/1/fd/1
    echo "$2" >/proc/1/fd/1 ;;
  *)
    read texts </texts/version
    [ $texts = $version ] || version=$version-with-texts-of-$texts
    if [ $defect != errors ] && sql "INSERT INTO orders VALUES ('$QUERY_STRING')"
    then printf 'Content-Type: text/plain\r\n\r\n%s %s' $version "$QUERY_STRING"
    else printf 'Status: 500 Failed\r\nContent-Type: text/plain\r\n\r\n'
    fi ;;
esac`;

export const METHODS = ['postgres', 'dump'] as const;
export type Method = (typeof METHODS)[number];

const BACKUPS: Record<Method, object> = {
  dump: {
    dump: 'pg_dump --username shop --format custom --compress 0 shop',
    load: 'pg_restore -U shop --dbname template1 --create --clean --if-exists --exit-on-error',
  },
  postgres: {},
};

/** Returns compose.override.yaml: small logs, project folders, backup sets, and a standby that avoids these hosts. */
export function overrides(method: Method, avoided: readonly string[]): string {
  const logging = "logging: { driver: json-file, options: { max-size: 1m, max-file: '2' } }";
  const constraints = avoided.map((host) => `node.hostname!=${host}`);
  return `x-backup: { to: vault, schedule: '*/10 * * * *' }
services:
  web: { ${logging}, volumes: ['./texts:/texts:ro'] }
  worker: { ${logging}, volumes: ['./receipts:/receipts'] }
  db: { ${logging}, deploy: { placement: ${JSON.stringify({ constraints })} } }
volumes:
  db:
    x-standby: true
    x-backup: !override ${JSON.stringify({ method, ...BACKUPS[method] })}
`;
}
