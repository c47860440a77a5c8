/**
 * Reports the progress of copying images into a backup set, which may take much longer than backing up the stack's
 * volumes. The progress is written to the stored record of the running backup operation, so that clients can display
 * it.
 */
import type { Cancel } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { VolumeProgress } from '../../../proto/types.js';
import type { StackOperationRun } from './stack-run.js';

export class BackupImageProgress {
  /** The running backup operation. Its method `advance` updates the operation's record in the cluster store. */
  readonly #operationRun: StackOperationRun;
  /** False for a scheduled backup, which nobody watches. */
  #shouldStore: boolean;
  #progress: VolumeProgress | null = null;
  #cancelTimer: Cancel | undefined;

  constructor(run: StackOperationRun) {
    this.#operationRun = run;
    this.#shouldStore = !run.operation.automatic;
  }

  /**
   * Returns a callback that adds bytes to the step's progress. Writes are throttled, so it can be called at any rate.
   * `total_bytes` is 0 if unknown.
   */
  beginStep(step: string, total_bytes = 0): (count: number) => void {
    let bytes = 0;
    const addBytes = (count: number): void => {
      this.#progress = { step, bytes: (bytes += count), total_bytes, expected_pause: 0, phase: 'working' };
      if (this.#shouldStore)
        this.#cancelTimer ??= this.#operationRun.options.clock.after(limits.volume_progress_ms, () => this.#store());
    };
    addBytes(0);
    return addBytes;
  }

  end(): void {
    this.#shouldStore = false;
    this.#progress = null;
    this.#cancelTimer?.();
  }

  /** The next write is scheduled only after this one, so that writes do not pile up behind a slow disk. */
  #store(): void {
    const { stack, options } = this.#operationRun;
    void this.#operationRun
      .advance(() => ({ operation: { progress: this.#progress } }))
      .catch((error: unknown) =>
        options.log.debug({ stack, reason: getErrorMessage(error) }, 'progress was not stored'),
      )
      .finally(() => (this.#cancelTimer = undefined));
  }
}
