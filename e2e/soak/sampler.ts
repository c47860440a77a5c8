import { getErrorMessage } from '../../lib/errors.js';
import type { Sample } from './gauges.js';

export interface Measurements {
  readonly samples: Sample[];
  /** Why hosts without a fault could not be measured. */
  readonly errors: string[];
}

/** Collects the samples of hosts, except for those that a fault has overlapped. */
export class Sampler {
  readonly measurements: Measurements;
  readonly #measure: (host: string) => Promise<Sample[]>;
  readonly #faults: { host: string; isOver: boolean }[] = [];
  #isClosed = false;

  constructor(measure: (host: string) => Promise<Sample[]>, measurements: Measurements) {
    this.#measure = measure;
    this.measurements = measurements;
  }

  /** Returns the function to call when the host has been repaired. */
  beginFault(host: string): () => void {
    const fault = { host, isOver: false };
    this.#faults.push(fault);
    return () => void (fault.isOver = true);
  }

  /** Drops the measurements that are under way, since the hosts are about to be removed. */
  close(): void {
    this.#isClosed = true;
  }

  /** Never rejects. */
  async sample(host: string): Promise<void> {
    if (this.#faults.some((fault) => fault.host === host && !fault.isOver)) return;
    const earlier = this.#faults.length;
    const wasDisturbed = (): boolean =>
      this.#isClosed || this.#faults.slice(earlier).some((fault) => fault.host === host);
    try {
      const samples = await this.#measure(host);
      if (!wasDisturbed()) this.measurements.samples.push(...samples);
    } catch (error) {
      if (!wasDisturbed()) this.measurements.errors.push(`${host} cannot be measured: ${getErrorMessage(error)}`);
    }
  }
}
