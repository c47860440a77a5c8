/**
 * Tests a PostgreSQL database that was restored from a backup: starts it, reads all its tables, and runs the user's
 * query. The shell functions `start` and `stop` in the scripts come from SERVER_FUNCTIONS, and start and stop the
 * server.
 */
import { swarmError } from '../../../lib/errors.js';
import { formatCount } from '../../../lib/format.js';
import { keepText } from '../../../model/variables/redact.js';
import type { RestoreJob } from '../restorer.js';
import { SERVER_FUNCTIONS } from './recover-scripts.js';
import { runScript, type ScriptLocation } from './run-script.js';

/** Settings for a test server that runs beside the production server, which may use most of the node's memory. */
export const LOW_MEMORY_SETTINGS = ['-c', 'shared_buffers=128MB', '-c', 'huge_pages=off'];

/**
 * Prints the superuser and the database name, as the official image chooses them. The files that contain them may be
 * readable only by the container's initial user.
 */
const PRINT_USER_AND_DATABASE = `
user=\${POSTGRES_USER:-$(cat "\${POSTGRES_USER_FILE:-/dev/null}")}
database=\${POSTGRES_DB:-$(cat "\${POSTGRES_DB_FILE:-/dev/null}")}
printf '%s\\n' "\${user:=postgres}" "\${database:-$user}"`;

const COUNT_ROWS = `
SELECT format('SELECT count(*) FROM ONLY %s', oid::regclass) FROM pg_class
  WHERE relkind = 'r' AND relpersistence = 'p'
  AND relnamespace::regnamespace::text NOT IN ('pg_catalog', 'information_schema') \\gexec`;

/** Lists the shared libraries of a database's extensions. Objects with an oid below 16384 are built into PostgreSQL. */
const LIST_LIBRARIES = `SELECT DISTINCT probin FROM pg_proc WHERE oid >= 16384 AND probin <> ''`;

/**
 * Restarts the server to preload each extension library that cannot be loaded later, such as VectorChord. The restored
 * data may lack the setting `shared_preload_libraries`, because the service may set it in its command, or in a file
 * outside the data folder. A library that also fails to preload is skipped, and the test fails if a table needs it.
 */
const PRELOAD_SCRIPT = `
preloaded=$(sql -c 'SHOW shared_preload_libraries')
while IFS= read -r name; do PGDATABASE=$name sql -c "${LIST_LIBRARIES}"; done <test.databases | sort -u >test.libraries
while IFS= read -r library <&3; do
  ! echo "LOAD :'library'" | sql -v library="$library" 2>/dev/null || continue
  stop
  wanted="\${preloaded:+$preloaded,}\\"$library\\""
  if (serve -c shared_preload_libraries="$wanted" && stop) 2>/dev/null; then preloaded=$wanted; fi
  serve -c shared_preload_libraries="$preloaded"
done 3<test.libraries >&2`;

/**
 * Arguments: the superuser, its database and the query. Prints the numbers of tables and rows, then the query's first
 * row, or "failed" and its error. Trust authentication is safe here: no other client can reach the server, and its data
 * folder is discarded. A `datconnlimit` of -2 marks a database whose removal was interrupted.
 */
const CHECK_SCRIPT = `${SERVER_FUNCTIONS}
export PGUSER="$1" PGHOST=127.0.0.1 PGHOSTADDR=127.0.0.1 PGPORT=5432 PGSSLMODE=disable PGDATABASE=template1
export PGOPTIONS='-c statement_timeout=0 -c enable_indexonlyscan=off'
sql() { psql -XqAt -v ON_ERROR_STOP=1 -v VERBOSITY=terse "$@"; }
echo 'host all all 127.0.0.1/32 trust' >test.hba
serve() { start -p 5432 -c hba_file="$PWD/test.hba" ${LOW_MEMORY_SETTINGS.join(' ')} -c synchronous_standby_names= "$@" >&2; }
serve
sql -c 'SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2' >test.databases
${PRELOAD_SCRIPT}
: >test.counts
while IFS= read -r name; do
  PGDATABASE=$name sql >>test.counts <<'SQL'${COUNT_ROWS}
SQL
done <test.databases
awk '{ rows += $1 } END { printf "%d %.0f\\n", NR, rows }' test.counts
if [ -z "$3" ]; then :
elif PGDATABASE=$2 sql -c "$3" >test.rows 2>test.error; then echo returned; head -n 1 test.rows | head -c 100
else echo failed; tail -n 1 test.error | head -c 500
fi
stop >&2`;

/**
 * Returns a summary of the test for users. Throws RESTORE_TEST_QUERY, or BACKUP_NOT_LOADED if the server does not start
 * or a table cannot be read.
 */
export async function checkDatabase(job: RestoreJob, database: ScriptLocation, query: string): Promise<string> {
  const { containerId } = database;
  const [user = '', databaseName = ''] = (
    await runScript(job, { containerId, folder: '/' }, { script: PRINT_USER_AND_DATABASE })
  ).split('\n');
  const output = await runScript(job, database, { script: CHECK_SCRIPT, args: [user, databaseName, query] });
  return parseCheckOutput(output, job.deps.findRedactor(containerId));
}

/**
 * Parses the output of CHECK_SCRIPT. No message contains the query's values, since users with the role `view` can read
 * these messages.
 */
export function parseCheckOutput(output: string, redact = keepText): string {
  const [counts = '', outcome = '', line = ''] = output.split('\n');
  const [tables = 0, rows = 0] = counts.split(' ').map(Number);
  const summary = `PostgreSQL has started, and has read ${formatCount(rows, 'row')} in ${formatCount(tables, 'table')}`;
  if (outcome === '') return summary;
  if (outcome === 'failed')
    throw swarmError('RESTORE_TEST_QUERY', { how: `has failed: ${redact(line.replace(/^ERROR: +/, ''))}` });
  const [value = ''] = line.split('|');
  if (value === '') throw swarmError('RESTORE_TEST_QUERY', { how: 'has returned no value' });
  if (value === 'f' || Number(value) === 0)
    throw swarmError('RESTORE_TEST_QUERY', { how: `has returned ${value === 'f' ? 'false' : '0'}` });
  return `${summary}. Its "test_query" has passed`;
}
