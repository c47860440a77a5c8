/**
 * The PostgreSQL-specific operations for a synchronous standby. A "clone" is the standby's copy of the data, and the
 * "rule" is the primary's `synchronous_standby_names`, which makes commits wait for one clone. The parameter `id`
 * identifies the standby. The functions throw STANDBY_FAILED.
 */
import { posix } from 'node:path';
import { swarmError, type SwarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { isWithinFolder } from '../../../../model/volume/shadows.js';
import { listSettingsPaths } from '../../../../model/volume/standby-requirements.js';
import { STANDBY_ROLE } from '../../../../model/volume/standby.js';
import { isWalPosition, parseWalOffset } from '../../../../model/volume/wal.js';
import type { ContainerSpec } from '../../../../proto/types.js';
import type { ArchivedDatabase } from '../../backups/driver.js';
import {
  buildAdmitRoleScript,
  buildRemoveRoleScript,
  QUERY_SCRIPT,
  toShellCommand,
} from '../../backups/postgres/scripts.js';
import type { PrimaryReport, StandbyCallResult, SyncRule } from '../pair.js';
import { continuesHistory, formatHistory, parseHistory, type WalHistory } from './history.js';
import {
  EXAMINE_OFFLINE_SCRIPT,
  PROMOTE_SCRIPT,
  QUERY_WITH_WATCHDOG_SCRIPT,
  RELEASE_OFFLINE_SCRIPT,
  STANDBY_SCRIPT,
} from './scripts.js';
import * as sql from './statements.js';

/** Runs a command in the primary's task. */
export type PrimaryExec = ArchivedDatabase['run'];

/**
 * What a query of the primary has found. The inherited fields are the primary's `rule`, and `replica`, which describes
 * the standby if it is streaming.
 */
export interface PrimaryExamination extends PrimaryReport {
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
  /**
   * Whether the primary's WAL does not continue the history of the earlier examination, or its standby is ahead of it.
   * `replica` is then undefined.
   */
  hasDiverged: boolean;
  /**
   * Roughly how much disk space a clone needs. 0 if not measured, because a standby streams or the primary has a rule.
   */
  dataBytes: number;
  /** The first few logical replication slots that outlast their session. A standby has none of them. */
  logicalSlots: string[];
}

const createStandbyError = (reason: string): SwarmError => swarmError('STANDBY_FAILED', { why: reason });

const runSql = (exec: PrimaryExec, script: string, statements: string): Promise<string> =>
  exec(toShellCommand(script), statements).then(requireOutput);

function requireOutput({ code, output }: Awaited<ReturnType<PrimaryExec>>): string {
  if (code !== 0) throw createStandbyError(output || `psql has ended with exit code ${code}`);
  return output.trim();
}

/** Creates the standby's role, its replication slot and its lines in pg_hba.conf. */
export async function admitStandby(exec: PrimaryExec, id: string, password: string): Promise<void> {
  await runSql(exec, buildAdmitRoleScript(STANDBY_ROLE), sql.buildAdmissionSql(id, password));
}

/** `knownHistory` is the `history` of an earlier examination of this primary. */
export async function examinePrimary(exec: PrimaryExec, id: string, knownHistory = ''): Promise<PrimaryExamination> {
  const previous = parseHistory(knownHistory);
  const result = await exec(
    toShellCommand(QUERY_WITH_WATCHDOG_SCRIPT),
    sql.READ_COMMIT_MODE + sql.buildExaminationSql(id, previous),
  );
  return (
    (result.code === 0 ? undefined : await examineOffline(exec)) ??
    toExamination(parseExamination(requireOutput(result)), previous)
  );
}

/**
 * Examines a primary that accepts no connection, from its files. Returns undefined unless it has a rule and its standby
 * is not connected.
 */
async function examineOffline(exec: PrimaryExec): Promise<PrimaryExamination | undefined> {
  const [port, setting = ''] = (await exec(toShellCommand(EXAMINE_OFFLINE_SCRIPT), '')).output.split('|');
  const rule = sql.parseRule(setting);
  const unmeasuredFields = {
    lagBytes: 0,
    hasGap: false,
    history: '',
    hasDiverged: false,
    dataBytes: 0,
    logicalSlots: [],
  };
  return rule && { rule, replica: undefined, port: Number(port), obstacle: '', ...unmeasuredFields };
}

const isValidName = (text: string): boolean => /^\w{1,63}$/.test(text);

function toExamination(raw: sql.RawPrimaryExamination, known: WalHistory | undefined): PrimaryExamination {
  const { clone, port, folder, mount } = raw;
  const current = { ...raw, digest: raw.digest ?? '' };
  const hasDiverged = raw.is_ahead || (known !== undefined && !continuesHistory(current, known, raw.matches));
  const flushed = parseWalOffset(raw.flushed ?? raw.position);
  // The query reads the standby's position after the primary's, so the difference may be negative.
  const lagBytes = Math.max(0, Number(parseWalOffset(raw.position) - flushed));
  const isCaughtUp = lagBytes <= limits.standby_join_lag_bytes;
  const replica = clone && isValidName(clone) && !hasDiverged ? { clone, flushed, isCaughtUp } : undefined;
  const rule = sql.parseRule(raw.setting);
  return {
    rule,
    replica,
    port,
    data: { folder, mount },
    lagBytes,
    hasGap: raw.is_slot_lost,
    obstacle: explainSettingsObstacle(raw),
    history: formatHistory(current),
    hasDiverged,
    dataBytes: raw.data_bytes,
    logicalSlots: raw.logical_slots.filter(isValidName),
  };
}

/**
 * Returns why the primary's settings rule out a standby, or "". `weak_mode` is a value of `synchronous_commit` with
 * which commits would not wait, or "".
 */
function explainSettingsObstacle({ setting, weak_mode: mode }: sql.RawPrimaryExamination): string {
  if (setting !== '' && !sql.parseRule(setting)) return 'PostgreSQL has its own synchronous_standby_names';
  return (
    mode && `the server, a database or a role has synchronous_commit=${mode}, so commits would not wait for a standby`
  );
}

/** Parses and validates psql's output. The image is the user's, so its psql may print anything. */
function parseExamination(output: string): sql.RawPrimaryExamination {
  try {
    const values = JSON.parse(output) as unknown[];
    const raw = Object.fromEntries(
      sql.EXAMINED_FIELDS.map((field, i) => [field, values[i]]),
    ) as unknown as sql.RawPrimaryExamination;
    const texts = [
      raw.setting,
      raw.weak_mode,
      raw.folder,
      raw.mount,
      raw.position,
      raw.system,
      raw.segment,
      raw.digest ?? '',
      ...raw.logical_slots,
      raw.clone ?? '',
      raw.flushed ?? '',
    ];
    const hasNumbers = [raw.port, raw.end, raw.data_bytes].every(Number.isSafeInteger);
    const hasOthers = Array.isArray(raw.logical_slots) && typeof raw.is_ahead === 'boolean';
    if (hasNumbers && hasOthers && texts.every((text) => typeof text === 'string')) return raw;
    throw new Error('a value is missing');
  } catch (cause) {
    throw swarmError('STANDBY_FAILED', { why: `unexpected output from psql: ${output}` }, { cause });
  }
}

/**
 * Sets the rule, so that commits wait for its clone. Returns as `barrier` the WAL position from which on they do, or
 * 'refused' if another rule is set.
 */
export async function requireStandby(exec: PrimaryExec, rule: SyncRule): Promise<StandbyCallResult> {
  const position = await runSql(exec, QUERY_SCRIPT, sql.buildRequireSql(rule));
  return isWalPosition(position) ? { barrier: parseWalOffset(position) } : 'refused';
}

/** Removes the rule, so that commits no longer wait for a standby. */
export async function releaseStandby(exec: PrimaryExec, rule: SyncRule): Promise<StandbyCallResult> {
  const { code } = await exec(toShellCommand(QUERY_SCRIPT), sql.buildReleaseSql(rule));
  if (code !== 0) requireOutput(await exec(toShellCommand(RELEASE_OFFLINE_SCRIPT, rule.token), ''));
  return 'done';
}

/** Removes the standby's role, its slot and its lines in pg_hba.conf. */
export async function dismissStandby(exec: PrimaryExec): Promise<void> {
  await runSql(exec, buildRemoveRoleScript(STANDBY_ROLE), sql.REMOVAL_SQL);
}

export const buildPromotionCommand = (id: string, clone: string): string[] => toShellCommand(PROMOTE_SCRIPT, id, clone);

/**
 * Returns the command, arguments and environment that the standby's container has instead of the primary's. The standby
 * creates no database, so it gets none of the `POSTGRES_` credentials.
 */
export function buildStandbyProgram(
  primary: ContainerSpec,
  { id, host, port, passwordFile }: { id: string; host: string; port: number; passwordFile: string },
): Pick<ContainerSpec, 'command' | 'args' | 'env'> {
  const standbyCommand = toShellCommand(STANDBY_SCRIPT, id, host, port, limits.standby_silence_ms, passwordFile);
  const args = primary.args.length > 0 ? primary.args : ['postgres'];
  const env = primary.env.filter((variable) => !variable.startsWith('POSTGRES_'));
  return needsEntryPoint(primary)
    ? { command: [], args: [...standbyCommand, ...args], env }
    : { command: standbyCommand, args, env };
}

/**
 * Whether a standby must start through the entry point of its image. True if the command names a configuration file
 * that no mount supplies. The entry point then presumably writes that file, as in the database image of the photo app
 * Immich. Other standbys skip the entry point, which may need the primary's secrets, or may ignore its arguments.
 */
export function needsEntryPoint({ args, mounts, project_mounts, configs }: ContainerSpec): boolean {
  const mountedPaths = [
    ...[...mounts.filter(({ type }) => type !== 'tmpfs'), ...project_mounts].map(({ target }) => target),
    ...configs.map(({ file }) => file?.name ?? ''),
  ].flatMap((target) => (target === '' ? [] : posix.resolve('/', target)));
  return listSettingsPaths(args).some((path) => !mountedPaths.some((target) => isWithinFolder(path, target)));
}
