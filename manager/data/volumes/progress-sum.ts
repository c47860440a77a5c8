/**
 * Adds up the byte progress of several volumes that one step of an operation copies, such as the backup of a whole
 * stack. A `total_bytes` of 0 means that the total is not known yet.
 */
import type { VolumeProgress } from '../../../proto/types.js';

type ByteProgress = Pick<VolumeProgress, 'bytes' | 'total_bytes'>;

/**
 * The sum has a total only when each volume has one or is done. Otherwise the total would grow, and the percentage
 * would fall.
 */
export class ProgressSum {
  readonly #parts: Map<string, ByteProgress & { isDone: boolean }>;

  constructor(volumeIds: readonly string[]) {
    this.#parts = new Map(volumeIds.map((id) => [id, { bytes: 0, total_bytes: 0, isDone: false }]));
  }

  get amount(): ByteProgress {
    const parts = [...this.#parts.values()];
    const sumField = (key: keyof ByteProgress): number => parts.reduce((sum, part) => sum + part[key], 0);
    const isKnown = parts.every(({ total_bytes, isDone }) => isDone || total_bytes > 0);
    return { bytes: sumField('bytes'), total_bytes: isKnown ? sumField('total_bytes') : 0 };
  }

  update(volumeId: string, { bytes = 0, total_bytes = 0 }: Partial<ByteProgress>): void {
    const part = this.#parts.get(volumeId);
    if (!part) return;
    part.bytes = Math.max(part.bytes, bytes);
    part.total_bytes ||= total_bytes;
  }

  finish(volumeId: string): void {
    const part = this.#parts.get(volumeId);
    if (!part) return;
    const bytes = Math.max(part.bytes, part.total_bytes);
    this.#parts.set(volumeId, { bytes, total_bytes: bytes, isDone: true });
  }
}
