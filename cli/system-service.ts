/** Runs swarmd as a systemd service, so that systemd starts the daemon after a reboot and whenever it exits. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { HelperResult } from '../host/run-program.js';
import { SERVICE_LAUNCHER } from '../host/selinux.js';
import { listMissingSettings, UNIT_HEADER } from '../host/unit-resources.js';
import type { Millis } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { escapeBytes, shellQuote } from '../lib/shell-quote.js';
import type { Io } from './app.js';

/**
 * The part of the CLI's access to the host (`Io`) that is needed to start and stop a daemon. `runHelper` runs a
 * program, and takes its arguments and its standard input.
 */
export type DaemonIo = Pick<Io, 'clock' | 'err' | 'onStop' | 'runHelper' | 'swarmd' | 'unitFolder'>;

/**
 * Without this setting, the journal would label the log lines with the name of the launcher, env(1), through which the
 * unit starts Node.js.
 */
const SYSLOG_IDENTIFIER = 'SyslogIdentifier=node';
const LOG_LINES_SHOWN = 15;
/**
 * A busy host may need minutes for a start that takes a second elsewhere. systemd also waits until the network is up
 * and the old daemon has stopped.
 */
export const START_TIMEOUT_MS: Millis = 300_000;
/**
 * After this time, the command says that it is still waiting. On a slow disk, swarmd takes long to open a large raft
 * log.
 */
export const SLOW_NOTICE_MS: Millis = 15_000;

/** Flags that replace swarmd's current flags of the same names. */
export type FlagOverrides = readonly (readonly [flag: string, value: string])[];

export interface SwarmdUnit {
  name: string;
  path: string;
}

/**
 * Returns the unit for a state directory. Each directory has its own daemon, and so its own unit. The unit's name
 * contains the path in systemd's escaped form.
 */
export function getUnitForStateDir(folder: string, stateDir: string, defaultStateDir: string): SwarmdUnit {
  const escaped = resolve(stateDir)
    .slice(1)
    .replace(/[^\w.:/]/g, (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`)
    .replaceAll('/', '-');
  const name = resolve(stateDir) === defaultStateDir ? 'swarmd' : `swarmd-${escaped}`;
  return { name, path: join(folder, `${name}.service`) };
}

/**
 * Returns the text of the unit file. `listMissingSettings` lists the recommended settings that a unit's text lacks, so
 * for '' it returns all of them. Two settings need an explanation:
 * - StartLimitIntervalSec: a node that fails for an hour, for example on a full disk, must come back when the disk has
 *   room.
 * - RequiresMountsFor: if the state has its own disk, the daemon must not find the empty folder below the mount point,
 *   and treat this host as new.
 */
export function renderUnitFile(command: readonly string[]): string {
  const index = command.indexOf('--state-dir');
  const stateDir = index < 0 ? undefined : command[index + 1];
  const mounts =
    stateDir === undefined ? '' : `RequiresMountsFor=${quoteWord(findAncestorWithoutLineBreak(stateDir))}\n`;
  return `${UNIT_HEADER}
# After a change: systemctl daemon-reload, then systemctl restart.
[Unit]
Description=swarm-ts node
Wants=network-online.target
After=network-online.target docker.service
${mounts}StartLimitIntervalSec=0

[Service]
ExecStart=${formatExecStart(command)}
${SYSLOG_IDENTIFIER}
Restart=always
RestartSec=200ms
# Containers are the engine's: stopping this service stops none.
KillMode=process
LimitNOFILE=1048576
${listMissingSettings('').join('\n')}

[Install]
WantedBy=multi-user.target
`;
}

/** systemd replaces variables in the arguments of a command, but not in the path of its program. */
function formatExecStart(command: readonly string[]): string {
  // The launcher, env(1), would take a path with "=" for a variable assignment.
  const words = command[0]?.includes('=') ? command : [SERVICE_LAUNCHER, ...command];
  return words.map((word, index) => (index === 0 ? quoteWord(word) : quoteArgument(word))).join(' ');
}

/** Quotes an argument of ExecStart, where systemd also expands $, and reads escapes such as `\x0a`. */
const quoteArgument = (word: string): string =>
  quoteWord(word.replaceAll('$', '$$$$')).replace(/[^\P{Cc}\t]/gu, escapeBytes);

/** Quotes a word without line breaks for any setting: systemd expands %, and splits words at spaces. */
function quoteWord(word: string): string {
  const literal = word.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('%', '%%');
  return /^[\w./:,=@%$+-]+$/.test(literal) ? literal : `"${literal}"`;
}

/**
 * RequiresMountsFor cannot escape a line break. So it gets the deepest ancestor of `path` that contains no line break,
 * and waits for the mounts down to that folder.
 */
const findAncestorWithoutLineBreak = (path: string): string =>
  /[\n\r]/.test(path) ? findAncestorWithoutLineBreak(dirname(path)) : path;

/**
 * Writes the unit file, unless the user has written their own, and starts the unit now and at each boot. Throws
 * DAEMON_FAILED.
 */
export async function startSystemdService(io: DaemonIo, unit: SwarmdUnit, command: readonly string[]): Promise<void> {
  if (isGeneratedUnit(unit.path) !== false) writeFileSync(unit.path, renderUnitFile(command), { mode: 0o644 });
  await systemctl(io, unit, ['daemon-reload']);
  await systemctl(io, unit, ['enable', '--quiet', unit.name]);
  await systemctl(io, unit, ['restart', unit.name]);
}

/**
 * Rewrites the unit to start `command`, with the old flags except for `changed`, and restarts the unit. The program
 * paths may be outdated: version managers install each version of Node.js into its own folder, so the unit may name an
 * old or removed version.
 */
export async function restartSystemdService(
  io: DaemonIo,
  unit: SwarmdUnit,
  command: readonly string[],
  changed: FlagOverrides = [],
): Promise<void> {
  const text = readFileSync(unit.path, 'utf8');
  const identifier = /^SyslogIdentifier=/m.test(text) ? '' : `${SYSLOG_IDENTIFIER}\n`;
  const updatedText = changed
    .reduce(
      (unitText, [flag]) => unitText.replace(new RegExp(String.raw`[ \t]${flag}(=|[ \t]+)("[^"]*"|\S+)`, 'g'), ''),
      text,
    )
    .replace(
      /^ExecStart=.*?\/node\/main\.js"?(?= |$)/m,
      () => `${identifier}ExecStart=${formatExecStart([...command, ...changed.flat()])}`,
    );
  if (updatedText !== text) writeFileSync(unit.path, updatedText);
  await systemctl(io, unit, ['daemon-reload']);
  await systemctl(io, unit, ['restart', unit.name]);
}

/**
 * Returns how often systemd has restarted the daemon. Only an increase means that the daemon is crashing. The count may
 * still include the crashes of an earlier version, since `systemctl restart` does not always reset it.
 */
export async function readRestartCount(io: DaemonIo, { name }: SwarmdUnit): Promise<number> {
  const { output } = await io.runHelper('systemctl', ['show', '--property=NRestarts', '--value', name], '');
  return Number(output);
}

/** Returns the command with which users read the daemon's log. */
export const getLogCommand = ({ name }: SwarmdUnit): string => `journalctl --unit ${shellQuote(name)}`;

export const readServiceJournal = (io: DaemonIo, { name }: SwarmdUnit, lines: number): Promise<HelperResult> =>
  io.runHelper('journalctl', ['--unit', name, '--output', 'cat', '--no-pager', '--lines', String(lines)], '');

export async function readJournalTail(io: DaemonIo, unit: SwarmdUnit): Promise<string> {
  const { output } = await readServiceJournal(io, unit, LOG_LINES_SHOWN);
  return output.trimEnd();
}

/**
 * Disables the unit of a daemon that does not start, so that systemd does not keep trying. Removes the unit if we wrote
 * it.
 */
export async function uninstallService(io: DaemonIo, { name, path }: SwarmdUnit): Promise<void> {
  await io.runHelper('systemctl', ['disable', '--quiet', '--now', name], '');
  if (isGeneratedUnit(path)) rmSync(path);
  await io.runHelper('systemctl', ['daemon-reload'], '');
}

/** Returns the unit that starts the daemon at the socket `host`, if `swarm` has written that unit. */
export function findUnitBySocket(folder: string, host: string): SwarmdUnit | undefined {
  for (const file of readdirSync(folder)) {
    const path = join(folder, file);
    if (!/^swarmd.*\.service$/.test(file) || !isGeneratedUnit(path)) continue;
    const words = readUnitWords(path);
    const matchesHost = words.some((word, index) => word === quoteArgument(host) && words[index - 1] === '--host');
    if (matchesHost) return { name: file.slice(0, -8), path };
  }
  return undefined;
}

/** Returns the main script and the state directory of the swarmd that a unit starts. */
export function readUnitPaths({ path }: SwarmdUnit): { program: string | undefined; stateDir: string | undefined } {
  const words = readUnitWords(path).map((word) =>
    word.replace(/^"(.*)"$/, '$1').replace(/\\(["\\])|([%$])\2/g, '$1$2'),
  );
  return {
    program: words.find((word) => word.endsWith('/node/main.js')),
    stateDir: words.find((_, index) => words[index - 1] === '--state-dir'),
  };
}

/** Splits a unit file into words, keeping their quotes. */
const readUnitWords = (path: string): string[] =>
  readFileSync(path, 'utf8').match(/(?:"(?:\\.|[^"\\\n])*"|\S)+/g) ?? [];

/** Whether `swarm` has written the unit file. Returns undefined if the file does not exist. */
function isGeneratedUnit(path: string): boolean | undefined {
  try {
    return readFileSync(path, 'utf8').startsWith(UNIT_HEADER);
  } catch {
    return undefined;
  }
}

async function systemctl(io: DaemonIo, unit: SwarmdUnit, args: readonly string[]): Promise<void> {
  const command = `"systemctl ${args.map(shellQuote).join(' ')}"`;
  const cancel = io.clock.after(SLOW_NOTICE_MS, () => io.err(`${command} has not ended yet: waiting for it.\n`));
  const { code, output } = await io.runHelper('systemctl', args, '', START_TIMEOUT_MS);
  cancel();
  if (code === 0) return;
  const lines = `\n${await readJournalTail(io, unit)}`;
  const why = `${command} failed: ${output.trim()}`;
  throw swarmError('DAEMON_FAILED', { why, log: getLogCommand(unit), lines });
}
