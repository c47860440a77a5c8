/** Where the processor time of scenarios goes. e2e/README.md explains the columns. */
import { byProgram, type ProgramUse } from '../e2e/lab/accounting.js';

export interface Costs {
  /** Seconds of processor time: in all, and of the test's own process. */
  total: number;
  own: number;
  polls: number;
  programs: readonly ProgramUse[];
}

const KINDS = {
  commands: /^(swarm|docker)$/,
  daemons: /^swarmd$/,
  restic: /^restic$/,
  // The engine runs itself as "exe", to unpack layers and to set up networks.
  engines: /^(dockerd|docker-(untar|tar|apply|proxy)|containerd|runc|exe$)/,
};
const HEAD = ['total', ...Object.keys(KINDS), 'test', 'other', 'started', 'polls', 'scenario', 'programs'];
const PROGRAMS_SHOWN = 12;

const sum = <Key extends string>(items: readonly Record<Key, number>[], key: Key): number =>
  items.reduce((total, item) => total + item[key], 0);

function buildRow(name: string, { total, own, polls, programs }: Costs): (string | number)[] {
  const ofKind = (kind: RegExp): ProgramUse[] => programs.filter(({ program }) => kind.test(program));
  const known = [...Object.values(KINDS).map((kind) => sum(ofKind(kind), 'seconds')), own];
  const other = known.reduce((left, seconds) => left - seconds, total);
  const times = [total, ...known, other].map((seconds) => seconds.toFixed(1));
  const shown = byProgram(programs)
    .slice(0, PROGRAMS_SHOWN)
    .map(({ program, processes, seconds }) => `${program} ${seconds.toFixed(1)}/${processes}`);
  return [...times, sum(ofKind(KINDS.commands), 'processes'), polls, name, shown.join(', ')];
}

/** Returns tab-separated rows: the sum, and then the scenarios from the most expensive one down. */
export function costTable(scenarios: ReadonlyMap<string, Costs>): string {
  const each = [...scenarios.values()];
  const programs = each.flatMap((costs) => costs.programs);
  const all = { total: sum(each, 'total'), own: sum(each, 'own'), polls: sum(each, 'polls'), programs };
  const rows = [...scenarios].sort(([, a], [, b]) => b.total - a.total).map(([name, costs]) => buildRow(name, costs));
  return [HEAD, buildRow('all', all), ...rows].map((row) => `${row.join('\t')}\n`).join('');
}
