/** Reads the end of the log of this host's daemon, even if the daemon is not running. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { limits } from '../../lib/limits.js';
import { trySystemCall } from '../../lib/system-errors.js';
import type { Io } from '../app.js';
import { logOf } from '../background-daemon.js';
import { DEFAULT_STATE_DIR } from '../daemon.js';
import { asLines } from '../render/visible.js';
import { journalOf, logCommand, unitOf, type Unit } from '../system-service.js';
import { redactedLine } from './log-line.js';
import { gistOf } from './redact.js';

interface Source {
  name: string;
  lines: string[];
  failure?: string;
}

/** Returns the last `count` lines, redacted. A daemon that has run both with and without systemd has two logs. */
export async function daemonLog(io: Io, stateDir: string, count: number): Promise<string> {
  const unit = io.unitFolder === undefined ? undefined : unitOf(io.unitFolder, stateDir, DEFAULT_STATE_DIR);
  const sources = [...(unit ? [await fromJournal(io, unit, count)] : []), fromFiles(logOf(stateDir), count)];
  const found = sources.filter(({ lines }) => lines.length > 0);
  if (found.length > 0)
    return asLines(found.flatMap(({ name, lines }) => [`From ${name}:`, ...lines.map(redactedLine)]));
  return asLines([
    ...sources.map(({ name, failure = 'no lines' }) => `Nothing from ${name}: ${failure}`),
    'Run this command as root, and with --state-dir if swarmd has that flag.',
  ]);
}

async function fromJournal(io: Io, unit: Unit, count: number): Promise<Source> {
  const name = logCommand(unit);
  const { code, output } = await journalOf(io, unit, count);
  return code === 0 ? { name, lines: linesOf(output) } : { name, lines: [], failure: `it failed: ${gistOf(output)}` };
}

/** Just after a rotation, most lines are in the previous file (node/own-log.ts). */
function fromFiles(path: string, count: number): Source {
  const [previous, present] = [fromFile(`${path}.1`), fromFile(path)];
  return { ...present, lines: [...previous.lines, ...present.lines].slice(-count) };
}

const fromFile = (name: string): Source =>
  trySystemCall(
    () => ({ name, lines: lastLinesOf(name) }),
    (error) => ({ name, lines: [], failure: error.message }),
  );

function lastLinesOf(path: string): string[] {
  const fd = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(limits.report_log_bytes_max);
    const from = Math.max(0, fstatSync(fd).size - bytes.length);
    const lines = linesOf(bytes.toString('utf8', 0, readSync(fd, bytes, 0, bytes.length, from)));
    return from === 0 ? lines : lines.slice(1);
  } finally {
    closeSync(fd);
  }
}

const linesOf = (text: string): string[] => text.split('\n').filter((line) => line !== '');
