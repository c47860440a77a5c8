/**
 * Adds missing resource settings, such as memory protection and the OOM score (host/unit-resources.ts), to swarmd's own
 * systemd unit. The daemon does this itself at each start, because an upgrade may be carried out by a package manager
 * and a reboot.
 */
import { chmod, readFile, rename, stat, writeFile } from 'node:fs/promises';
import { listMissingSettings, OOM_SCORE, OOM_SCORE_LINE, UNIT_HEADER } from '../host/unit-resources.js';
import type { Log } from '../lib/log.js';
import { setOwnOomScore } from '../lib/oom-score.js';
import { queryUnitProperties, type RunProgram } from '../lib/systemd.js';

const SLICE = 'system.slice';

export interface OwnUnitOptions {
  /** The text of /proc/self/cgroup. */
  cgroups: string;
  pid: number;
  run: RunProgram;
  log: Log;
}

/** Leaves alone a unit that a user has written. Throws if a file cannot be written, or systemctl fails. */
export async function updateOwnUnit({ cgroups, pid, run, log }: OwnUnitOptions): Promise<void> {
  const name = /\/(swarmd[^/\n]*\.service)$/m.exec(cgroups)?.[1];
  if (name === undefined) return;
  const [unit] = await queryUnitProperties(run, [name], ['MainPID', 'FragmentPath']);
  const path = unit?.['FragmentPath'];
  if (!path || unit['MainPID'] !== String(pid)) return;
  const lines = listMissingSettings(await runSystemctl(run, ['cat', name]));
  const text = await readFile(path, 'utf8');
  if (!text.startsWith(UNIT_HEADER)) return;
  if (lines.length > 0) {
    await replaceFile(path, text.replace(/^\[Service\]$/m, ['[Service]', ...lines].join('\n')));
    // A reload applies cgroup settings to a running service, but not process settings such as the OOM score. So that
    // score is set directly.
    await runSystemctl(run, ['daemon-reload']);
    if (lines.includes(OOM_SCORE_LINE)) setOwnOomScore(OOM_SCORE);
    log.info({ unit: name, settings: lines }, 'added resource settings to the unit');
  }
  await protectSlice(run, name);
}

/** Sets MemoryLow on the parent slice too, since it caps the protection of our cgroup. Lasts until the next boot. */
async function protectSlice(run: RunProgram, name: string): Promise<void> {
  const [unit, slice] = await queryUnitProperties(run, [name, SLICE], ['Slice', 'MemoryLow', 'MemoryLimit']);
  const bytes = unit?.['MemoryLow'] ?? '0';
  if (unit?.['Slice'] !== SLICE || bytes === '0' || slice?.['MemoryLow'] !== '0') return;
  if ((slice['MemoryLimit'] ?? 'infinity') !== 'infinity') return; // MemoryLow would disable MemoryLimit
  await runSystemctl(run, ['set-property', '--runtime', SLICE, `MemoryLow=${bytes}`]);
}

/** Replaces the file atomically. A partly written unit, as on a full disk, would keep the daemon from starting. */
async function replaceFile(path: string, text: string): Promise<void> {
  const temporary = `${path}.new`;
  await writeFile(temporary, text, { flush: true });
  await chmod(temporary, (await stat(path)).mode);
  await rename(temporary, path);
}

async function runSystemctl(run: RunProgram, args: readonly string[]): Promise<string> {
  const { code, output } = await run('systemctl', args, '');
  if (code !== 0) throw new Error(`systemctl ${args.join(' ')} failed: ${output.trim()}`);
  return output;
}
