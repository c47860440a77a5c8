/** Tries a password on a running database, with the client of its own image. */
import { SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { MYSQL, POSTGRES, type ServerKind } from '../../../lib/programs.js';
import type { Task } from '../../../proto/types.js';
import { getTaskContainerId } from '../../data/backups/backup-plan.js';
import { toShellCommand } from '../../data/backups/postgres/scripts.js';
import { explainExecDenial } from '../../rules/objects/containers.js';
import type { QuestionContext } from './context.js';

const EXIT_REFUSED = 3;

/**
 * The images trust sockets and loopback, so the scripts use the address of the container, as an app does. The password
 * arrives on stdin, which no process list shows.
 */
const PREAMBLE = `user=$1 password=$(cat)
address=$(hostname -i | tr ' ' '\\n' | grep -Ev '^(127\\.|::1$|fe80:|$)' | head -n 1)
[ -n "$address" ] || exit 1
`;

/** A server that lets this address in without a password tells nothing, unless it does so for all. */
const POSTGRES_SCRIPT = `${PREAMBLE}
[ ! -r "$PGDATA/postmaster.pid" ] || PGPORT=$(sed -n 4p "$PGDATA/postmaster.pid")
unset PGHOSTADDR PGSERVICE PGOPTIONS
export PGPORT PGPASSFILE=/nonexistent PGCONNECT_TIMEOUT=10 PGAPPNAME=swarm
login() { PGPASSWORD=$1 psql --no-psqlrc --no-password -h "$address" -U "$user" -d postgres -c 'SELECT 1' >/dev/null 2>&1; }
pg_isready -q -h "$address" -U "$user" -d postgres || exit 1
login "$password" || exit ${EXIT_REFUSED}
[ "$POSTGRES_HOST_AUTH_METHOD" = trust ] || ! login ''`;

const MYSQL_SCRIPT = `${PREAMBLE}
client=$(command -v mariadb || command -v mysql) || exit 1
output=$(MYSQL_PWD=$password "$client" --no-defaults --connect-timeout=10 -h "$address" -u "$user" -e 'SELECT 1' 2>&1) && exit
case $output in *'ERROR 1045'*) exit ${EXIT_REFUSED} ;; *) exit 1 ;; esac`;

const SCRIPTS = new Map([
  [POSTGRES, POSTGRES_SCRIPT],
  [MYSQL, MYSQL_SCRIPT],
]);

export interface DatabaseLogin {
  server: ServerKind;
  user: string;
  password: string;
}

export async function tryDatabaseLogin(
  { view, callNode, call }: QuestionContext,
  task: Task,
  { server, user, password }: DatabaseLogin,
): Promise<'accepted' | 'refused' | 'unknown'> {
  const script = SCRIPTS.get(server);
  if (script === undefined || explainExecDenial(view, task) !== undefined) return 'unknown';
  const request = {
    containerId: getTaskContainerId(task),
    command: toShellCommand(script, user),
    input: password,
    timeoutMs: limits.archive_command_ms,
  };
  try {
    const { code } = await callNode(task.node_id, 'archive-command', request, { signal: call.signal });
    return code === 0 ? 'accepted' : code === EXIT_REFUSED ? 'refused' : 'unknown';
  } catch (error) {
    if (error instanceof SwarmError) return 'unknown';
    throw error;
  }
}
