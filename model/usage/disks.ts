/** When a disk counts as full, and texts about its "fillers": the largest consumers of its space. */
import { formatBytes } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import type { DiskFill } from '../../proto/gen/swarm/v1/DiskFill.js';
import type { DiskFiller } from '../../proto/gen/swarm/v1/DiskFiller.js';
import { isAnonymousName } from '../volume/anonymous.js';

type DiskUsage = Pick<DiskFill, 'used' | 'total'>;

/** Above this used fraction, a disk, memory or a network's address range counts as nearly full. */
export const NEARLY_FULL_RATIO = 0.9;

export const computeUsedRatio = ({ used, total }: DiskUsage): number => (total > 0 ? used / total : 0);
export const isNearlyFull = (disk: DiskUsage): boolean => computeUsedRatio(disk) > NEARLY_FULL_RATIO;
/** Whether writes fail, or will within moments. */
export const isDiskExhausted = ({ used, total }: DiskUsage): boolean =>
  total - used < Math.min(limits.disk_free_least_bytes, total / 100);

interface FillerTexts {
  name: (filler: DiskFiller) => string;
  /** Advice on how to free the space. Absent if there is no safe way. */
  remedy?: (filler: DiskFiller, node: string) => string;
}

/**
 * The texts for each kind of filler. `kept_logs` are the copies of task logs that the node stores on its disk.
 * `is_unlimited` marks a log without a size limit.
 */
const FILLER_KINDS = {
  task_log: {
    name: ({ name }) => `the log of task ${name}`,
    remedy: ({ service, is_unlimited }, node) =>
      `Use "swarm node clear-logs ${node} ${service}" to empty its logs` +
      (is_unlimited ? `, and then "swarm service update --force ${service}" to give them a limit` : ''),
  },
  other_logs: {
    name: () => 'the logs of standalone containers',
    remedy: () => 'Find those containers with "docker ps --all" on that host, and create them again with a log limit',
  },
  kept_logs: {
    name: () => 'kept logs',
    remedy: () => 'Use "swarm update --keep-logs-size SIZE" to keep fewer logs on all nodes',
  },
  unused_images: {
    name: () => 'unused images',
    remedy: (_, node) =>
      `Use "swarm image prune --all --node ${node}" to remove images, with --revisions also those for rollbacks`,
  },
  images: { name: () => 'images in use' },
  volume: {
    name: ({ name }) => `volume ${name}`,
    remedy: ({ name }, node) =>
      `Delete data in ${name}, or move it to a larger node with "swarm volume move"` +
      (isAnonymousName(name)
        ? `. If "swarm volume ls" shows no service for it, and you do not need its data, use "swarm volume rm --force ${node}:${name}"`
        : ''),
  },
  backups: {
    name: ({ name }) => `default backups in ${name}`,
    remedy: () => 'Add a node, or give the stacks a backup target, so that their backups go elsewhere',
  },
  private_copies: { name: ({ name }) => `the private copies for backups in ${name}` },
  task_files: {
    name: ({ name }) => `files that task ${name} has written into its container`,
    remedy: ({ name }) => `Use "swarm exec ${name} sh" to delete them, and give such files a volume`,
  },
  build_cache: {
    name: () => 'the build cache',
    remedy: () => 'Use "docker builder prune" on that host',
  },
  other_files: {
    name: () => 'other files of the host',
    remedy: () => 'Look for large files on that host, as with "du -xh --max-depth 3 / | sort -h"',
  },
} satisfies Record<string, FillerTexts>;

export type FillerKind = keyof typeof FILLER_KINDS;

/** A map for lookups by any string, since a newer node may report kinds that this version does not know. */
const textsByKind: ReadonlyMap<string, FillerTexts> = new Map(Object.entries(FILLER_KINDS));

export const formatRoundedBytes = (bytes: number): string =>
  formatBytes(bytes, { round: (value) => String(Number(value.toFixed(value < 10 ? 1 : 0))) });

/** Returns "the log of task web.1 (480 MiB, without a limit), unused images (12 MiB)", or "". */
export const describeFillers = (fillers: readonly DiskFiller[]): string =>
  fillers
    .map((filler) => {
      const name = textsByKind.get(filler.kind)?.name(filler) ?? filler.kind;
      return `${name} (${formatRoundedBytes(filler.bytes)}${filler.is_unlimited ? ', without a limit' : ''})`;
    })
    .join(', ');

/** Returns the advice for freeing the space of each filler, in order and without duplicates. */
export const listFillerRemedies = (fillers: readonly DiskFiller[], node: string): string[] => [
  ...new Set(fillers.flatMap((filler) => textsByKind.get(filler.kind)?.remedy?.(filler, node) ?? [])),
];
