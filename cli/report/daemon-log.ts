/** Reads the end of the log of this host's daemon, even if the daemon is not running. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { limits } from '../../lib/limits.js';
import { trySystemCall } from '../../lib/system-errors.js';
import type { Io } from '../app.js';
import { getDaemonLogPath } from '../background-daemon.js';
import { DEFAULT_STATE_DIR } from '../daemon.js';
import { joinLines } from '../render/escape.js';
import { readServiceJournal, getLogCommand, getUnitForStateDir, type SwarmdUnit } from '../system-service.js';
import { redactLogLine } from './log-line.js';
import { redactErrorText } from './redact.js';

interface LogSource {
  name: string;
  lines: string[];
  failure?: string;
}

/** Returns the last `count` lines, redacted. A daemon that has run both with and without systemd has two logs. */
export async function readDaemonLog(io: Io, stateDir: string, count: number): Promise<string> {
  const unit = io.unitFolder === undefined ? undefined : getUnitForStateDir(io.unitFolder, stateDir, DEFAULT_STATE_DIR);
  const sources = [
    ...(unit ? [await readJournal(io, unit, count)] : []),
    readLogFiles(getDaemonLogPath(stateDir), count),
  ];
  const nonEmpty = sources.filter(({ lines }) => lines.length > 0);
  if (nonEmpty.length > 0)
    return joinLines(nonEmpty.flatMap(({ name, lines }) => [`From ${name}:`, ...lines.map(redactLogLine)]));
  return joinLines([
    ...sources.map(({ name, failure = 'no lines' }) => `Nothing from ${name}: ${failure}`),
    'Run this command as root, and with --state-dir if swarmd has that flag.',
  ]);
}

async function readJournal(io: Io, unit: SwarmdUnit, count: number): Promise<LogSource> {
  const name = getLogCommand(unit);
  const { code, output } = await readServiceJournal(io, unit, count);
  return code === 0
    ? { name, lines: splitLines(output) }
    : { name, lines: [], failure: `it failed: ${redactErrorText(output)}` };
}

/** Just after a rotation, most lines are in the previous file (node/own-log.ts). */
function readLogFiles(path: string, count: number): LogSource {
  const [previous, current] = [readLogFile(`${path}.1`), readLogFile(path)];
  return { ...current, lines: [...previous.lines, ...current.lines].slice(-count) };
}

const readLogFile = (name: string): LogSource =>
  trySystemCall(
    () => ({ name, lines: readLastLines(name) }),
    (error) => ({ name, lines: [], failure: error.message }),
  );

function readLastLines(path: string): string[] {
  const fd = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(limits.report_log_bytes_max);
    const offset = Math.max(0, fstatSync(fd).size - bytes.length);
    const lines = splitLines(bytes.toString('utf8', 0, readSync(fd, bytes, 0, bytes.length, offset)));
    return offset === 0 ? lines : lines.slice(1);
  } finally {
    closeSync(fd);
  }
}

const splitLines = (text: string): string[] => text.split('\n').filter((line) => line !== '');
