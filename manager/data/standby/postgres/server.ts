/**
 * The PostgreSQL-specific operations for a synchronous standby. A "clone" is the standby's copy of the data, and the
 * "rule" is the primary's `synchronous_standby_names`, which makes commits wait for one clone. The functions throw
 * STANDBY_FAILED.
 */
import { swarmError, type SwarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { STANDBY_ROLE } from '../../../../model/volume/standby.js';
import { isPosition, offsetOf } from '../../../../model/volume/wal.js';
import type { ContainerSpec } from '../../../../proto/types.js';
import type { Database } from '../../backups/driver.js';
import { admitting, dismissing, QUERY, shell } from '../../backups/postgres/scripts.js';
import type { Answer, PrimaryReport, SyncRule } from '../pair.js';
import { needsEntryPoint } from './entry-point.js';
import { continues, historyText, parseHistory, type History } from './history.js';
import { EXAMINE_OFFLINE, FOLLOW, GUARDED_QUERY, PROMOTE, RELEASE_OFFLINE } from './scripts.js';
import * as sql from './statements.js';

/** Runs a command in the primary's task. */
export type Exec = Database['run'];

export interface Examination extends PrimaryReport {
  port: number;
  /**
   * The primary's data folder, and the mount point that contains it. Undefined if the primary had no free connection.
   */
  data?: { folder: string; mount: string };
  lagBytes: number;
  /** Whether the primary has removed WAL that the standby needs. */
  hasGap: boolean;
  /** Why no standby could have all confirmed commits, or "". */
  obstacle: string;
  /** An opaque proof of the primary's WAL history up to now, for a later examination, or "" if unknown. */
  history: string;
  /** Whether the primary lacks the known history, or its standby is ahead. `replica` is then undefined. */
  hasDiverged: boolean;
  /**
   * Roughly how much disk space a clone needs. 0 if not measured, because a standby streams or the primary has a rule.
   */
  dataBytes: number;
  /** The first few logical replication slots that outlast their session. A standby has none of them. */
  logicalSlots: string[];
}

const failed = (why: string): SwarmError => swarmError('STANDBY_FAILED', { why });

const query = (exec: Exec, script: string, statements: string): Promise<string> =>
  exec(shell(script), statements).then(outputOf);

function outputOf({ code, output }: Awaited<ReturnType<Exec>>): string {
  if (code !== 0) throw failed(output || `psql has ended with exit code ${code}`);
  return output.trim();
}

/** Creates the standby's role, its replication slot and its lines in pg_hba.conf. */
export async function admitStandby(exec: Exec, id: string, password: string): Promise<void> {
  await query(exec, admitting(STANDBY_ROLE), sql.admission(id, password));
}

/** `knownHistory` is the `history` of an earlier examination of this primary. */
export async function examine(exec: Exec, id: string, known = ''): Promise<Examination> {
  const earlier = parseHistory(known);
  const answer = await exec(shell(GUARDED_QUERY), sql.READ_COMMIT_MODE + sql.examination(id, earlier));
  return (
    (answer.code === 0 ? undefined : await examineOffline(exec)) ?? examinationOf(parsed(outputOf(answer)), earlier)
  );
}

async function examineOffline(exec: Exec): Promise<Examination | undefined> {
  const [port, setting = ''] = (await exec(shell(EXAMINE_OFFLINE), '')).output.split('|');
  const rule = sql.parseRule(setting);
  const unknown = { lagBytes: 0, hasGap: false, history: '', hasDiverged: false, dataBytes: 0, logicalSlots: [] };
  return rule && { rule, replica: undefined, port: Number(port), obstacle: '', ...unknown };
}

const isName = (text: string): boolean => /^\w{1,63}$/.test(text);

function examinationOf(found: sql.Examined, known: History | undefined): Examination {
  const { clone, port, folder, mount } = found;
  const present = { ...found, digest: found.digest ?? '' };
  const hasDiverged = found.is_ahead || (known !== undefined && !continues(present, known, found.matches));
  const flushed = offsetOf(found.flushed ?? found.position);
  // The standby's position was read last, so it may be the higher one.
  const lagBytes = Math.max(0, Number(offsetOf(found.position) - flushed));
  const isCaughtUp = lagBytes <= limits.standby_join_lag_bytes;
  const replica = clone && isName(clone) && !hasDiverged ? { clone, flushed, isCaughtUp } : undefined;
  const rule = sql.parseRule(found.setting);
  return {
    rule,
    replica,
    port,
    data: { folder, mount },
    lagBytes,
    hasGap: found.is_slot_lost,
    obstacle: obstacleIn(found),
    history: historyText(present),
    hasDiverged,
    dataBytes: found.data_bytes,
    logicalSlots: found.logical_slots.filter(isName),
  };
}

function obstacleIn({ setting, weak_mode: mode }: sql.Examined): string {
  if (setting !== '' && !sql.parseRule(setting)) return 'PostgreSQL has its own synchronous_standby_names';
  return (
    mode && `the server, a database or a role has synchronous_commit=${mode}, so commits would not wait for a standby`
  );
}

/** The image is the user's, so its psql may print anything. */
function parsed(output: string): sql.Examined {
  try {
    const values = JSON.parse(output) as unknown[];
    const found = Object.fromEntries(
      sql.EXAMINED_FIELDS.map((field, i) => [field, values[i]]),
    ) as unknown as sql.Examined;
    const texts = [
      found.setting,
      found.weak_mode,
      found.folder,
      found.mount,
      found.position,
      found.system,
      found.segment,
      found.digest ?? '',
      ...found.logical_slots,
      found.clone ?? '',
      found.flushed ?? '',
    ];
    const hasNumbers = [found.port, found.end, found.data_bytes].every(Number.isSafeInteger);
    const hasOthers = Array.isArray(found.logical_slots) && typeof found.is_ahead === 'boolean';
    if (hasNumbers && hasOthers && texts.every((text) => typeof text === 'string')) return found;
    throw new Error('a value is missing');
  } catch (cause) {
    throw swarmError('STANDBY_FAILED', { why: `unexpected output from psql: ${output}` }, { cause });
  }
}

/** Makes commits wait for the rule's clone. Returns the WAL position from which on they do. */
export async function requireStandby(exec: Exec, rule: SyncRule): Promise<Answer> {
  const position = await query(exec, QUERY, sql.requirement(rule));
  return isPosition(position) ? { barrier: offsetOf(position) } : 'refused';
}

/** Removes the rule, so that commits no longer wait for a standby. */
export async function releaseStandby(exec: Exec, rule: SyncRule): Promise<Answer> {
  const { code } = await exec(shell(QUERY), sql.release(rule));
  if (code !== 0) outputOf(await exec(shell(RELEASE_OFFLINE, rule.token), ''));
  return 'done';
}

/** Removes the standby's role, its slot and its lines in pg_hba.conf. */
export async function dismissStandby(exec: Exec): Promise<void> {
  await query(exec, dismissing(STANDBY_ROLE), sql.REMOVAL);
}

export const promotionCommand = (id: string, clone: string): string[] => shell(PROMOTE, id, clone);

/**
 * Returns the command, arguments and environment that the standby's container has instead of the primary's. The standby
 * creates no database, so it gets none of the `POSTGRES_` credentials.
 */
export function standbyProgram(
  primary: ContainerSpec,
  { id, host, port, passwordFile }: { id: string; host: string; port: number; passwordFile: string },
): Pick<ContainerSpec, 'command' | 'args' | 'env'> {
  const follow = shell(FOLLOW, id, host, port, limits.standby_silence_ms, passwordFile);
  const args = primary.args.length > 0 ? primary.args : ['postgres'];
  const env = primary.env.filter((variable) => !variable.startsWith('POSTGRES_'));
  return needsEntryPoint(primary) ? { command: [], args: [...follow, ...args], env } : { command: follow, args, env };
}
