import { must } from '../../lib/assert.js';
import type { Measurement } from './run.js';

const HEADER = ['job', 'interface', 'case', 'seconds', 'floor', 'ratio', 'processor', 'floor'];
const TEXT_COLUMNS = 3;

/** Returns each job beside its floor, the worst ratio first. With `other`, also beside that commit's time. */
export function formatTable(
  measurements: Measurement[],
  other?: { commit: string; measurements: Measurement[] },
): string {
  const find = (among: Measurement[], { job, via, size }: Measurement): Measurement =>
    must(
      among.find((one) => one.job === job && one.via === via && one.size === size),
      `${job} by ${via}`,
    );
  const rows = measurements
    .filter(({ via }) => via !== 'floor')
    .map((own) => ({ own, floor: find(measurements, { ...own, via: 'floor' }) }))
    .sort((a, b) => b.own.seconds / b.floor.seconds - a.own.seconds / a.floor.seconds)
    .map(({ own, floor }) => [
      ...[own.job, own.via, own.size, own.seconds.toFixed(2), floor.seconds.toFixed(2)],
      ...[(own.seconds / floor.seconds).toFixed(1), own.processorSeconds.toFixed(2), floor.processorSeconds.toFixed(2)],
      ...(other ? [find(other.measurements, own).seconds.toFixed(2)] : []),
    ]);
  const table = [[...HEADER, ...(other ? [other.commit] : [])], ...rows];
  const pad = (cell: string, column: number): string => {
    const width = Math.max(...table.map((row) => row[column]?.length ?? 0));
    return column < TEXT_COLUMNS ? cell.padEnd(width) : cell.padStart(width);
  };
  return table.map((row) => row.map(pad).join('  ')).join('\n');
}
