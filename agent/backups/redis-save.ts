/**
 * Asks the Redis of a task to write its memory to its files, and waits for that. The client runs in the container,
 * since the server may listen only there. The script is sent as input, so that no password is on a command line.
 */
import { hasCode } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { NodeCallRequest, NodeCallResult } from '../../model/volume/calls/calls.js';
import { FLAGS_VARIABLE } from '../../model/volume/redis.js';
import type { BackupDeps } from './deps.js';
import { assertTaskContainer, runArchiveCommand } from './task-commands.js';

/** By the script's exit code. Its output is not shown, since it may quote a password. */
const OBSTACLES = new Map([
  [10, 'its image has no redis-cli'],
  [11, 'it does not answer, or its password was not found'],
  [12, 'it refuses BGSAVE'],
  [13, 'its save has failed'],
]);

/** The exit code for a server that was told never to save. It is left alone, since its next start would load the file. */
const EXIT_NEVER_SAVES = 14;

/** A word of a shell's command, whose only command substitution reads a file. */
const SHELL_WORD = String.raw`(?:\$\(cat [\w./"$\{\}-]+\)|'[^']*'|"(?:\$\(cat [\w./$\{\}-]+\)|\\.|\$(?!\()|[^"\\$\x60])*"|\\.|[^\s;&|<>()'"\\\x60])+`;

/** Returns the values of an option as words of a shell. It may be an argument, or part of a script. */
function listOptionValues(words: readonly string[], option: string): string[] {
  const pattern = new RegExp(String.raw`(?:^|\s)--${option}\s+(${SHELL_WORD})`, 'g');
  return words.flatMap((word, index) =>
    words[index - 1] === `--${option}`
      ? shellQuote(word)
      : [...word.matchAll(pattern)].flatMap(([, value]) => value ?? []),
  );
}

/** `argv` and `env` are the container's own, in which stored variables have their values. */
export function buildSaveScript(argv: readonly string[], env: readonly string[]): string {
  const words = [...argv, ...env.flatMap((entry) => FLAGS_VARIABLE.exec(entry)?.[1] ?? [])];
  const list = (option: string): string => listOptionValues(words, option).join(' ');
  const files = words.flatMap((word) => word.match(/[\w./-]+\.conf\b/g) ?? []).map(shellQuote);
  return String.raw`
call() { "$cli" "$via" "$at" "$@" 2>&1 </dev/null; }
has() { case $state in *"$1"*) ;; *) return 1 ;; esac; }
refresh() { state=$(call INFO persistence); has rdb_bgsave_in_progress; }
configured() {
  for file in ${files.join(' ')}; do
    [ -r "$file" ] || continue
    while read -r key value || [ -n "$key" ]; do
      [ "$key" != "$1" ] || printf '%s\n' "$value"
    done <"$file"
  done | sed -n -e "s/^[\"']\(.*\)[\"']$/\1/" -e '$p'
}
log_in() {
  via=$1 at=$2
  [ -n "$at" ] || return 1
  unset REDISCLI_AUTH VALKEYCLI_AUTH
  refresh && return
  for password in ${list('requirepass')} "$(configured requirepass)" "$preset" "$REDIS_PASSWORD" "$VALKEY_PASSWORD" \
    "$KEYDB_PASSWORD" "$(cat "$REDIS_PASSWORD_FILE")" "$(cat "$VALKEY_PASSWORD_FILE")"; do
    [ -n "$password" ] || continue
    export REDISCLI_AUTH="$password"
    refresh && return
  done
  return 1
}
connect() {
  for port in ${list('port')} "$(configured port)" "$REDIS_PORT_NUMBER" "$VALKEY_PORT_NUMBER"; do
    [ -z "$port" ] || chosen=$port
    log_in -p "$port" && return
  done
  for socket in ${list('unixsocket')} "$(configured unixsocket)"; do log_in -s "$socket" && return; done
  # With another port of its own, this one may be that of a server which shares its network.
  [ -z "$chosen" ] && log_in -p 6379
}
never_saves() {
  rules=$(call CONFIG GET save)
  case $rules in
    save*) [ "$rules" = save ] ;;
    *) [ "$(configured save | wc -c)" -eq 1 ] ;;
  esac
}
await_save() {
  while has rdb_bgsave_in_progress:1; do
    sleep 0.2 || sleep 1
    refresh || exit 11
  done
}
main() {
  preset=$REDISCLI_AUTH chosen=
  cli=$(command -v redis-cli || command -v valkey-cli || command -v keydb-cli) || exit 10
  connect || exit 11
  has aof_enabled:1 && has aof_rewrite_in_progress:0 && exit 0
  has aof_enabled:0 && never_saves && exit ${EXIT_NEVER_SAVES}
  # A save that runs already lacks the latest writes.
  await_save
  has rdb_changes_since_last_save:0 && has rdb_last_bgsave_status:ok && exit 0
  state=$(call BGSAVE)
  has 'saving started' || has 'save already in progress' || exit 12
  refresh || exit 11
  await_save
  has rdb_last_bgsave_status:ok || exit 13
}
main
`;
}

interface InspectedProcess {
  Path: string;
  Args: string[] | null;
  Config: { Env: string[] | null };
}

export async function saveRedis(
  deps: BackupDeps,
  { containerId }: NodeCallRequest<'backup-save-memory'>,
  signal: AbortSignal,
): Promise<NodeCallResult<'backup-save-memory'>> {
  const command = { containerId, command: ['sh', '-s'] };
  assertTaskContainer(deps, 'before', command);
  const { Path, Args, Config } = await deps.client.get<InspectedProcess>(`/containers/${containerId}/json`);
  const input = buildSaveScript([Path, ...(Args ?? [])], Config.Env ?? []);
  const request = { ...command, input, timeoutMs: limits.backup_hook_ms };
  try {
    const { code } = await runArchiveCommand(deps, request, signal);
    if (code === EXIT_NEVER_SAVES) return { obstacle: '', neverSaves: true };
    return { obstacle: code === 0 ? '' : (OBSTACLES.get(code) ?? 'no shell script runs in its container') };
  } catch (error) {
    if (!hasCode(error, 'BACKUP_COMMAND_FAILED')) throw error;
    return { obstacle: 'its save has not ended' };
  }
}
