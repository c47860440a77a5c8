/** Fills the disk of a simulated host. While that lasts, the disk is so small that its backups are worth freeing. */
import type { FailedWrite } from '../../../history/backend.js';
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { ROOMY_DISK_BYTES } from '../host/disk.js';
import type { Holders } from '../host/holders.js';
import type { Host } from '../host/host.js';
import { BYTES } from '../host/vault.js';

/** As 25 MiB/s on a disk of 1 GiB. */
const WRITE: { share: number; interval: Millis } = { share: 0.005, interval: 200 };

export class DiskFiller {
  readonly failedWrites: FailedWrite[] = [];
  readonly #holders: Holders;
  readonly #clock: Clock;

  constructor(holders: Holders, clock: Clock) {
    this.#holders = holders;
    this.#clock = clock;
  }

  /** Other data fills the disk up to this share. */
  fillTo(host: Host, share: number): Cancel {
    const { disk } = host;
    const held = this.#holders.measure(disk);
    disk.size = Math.max(100 * BYTES, 8 * held);
    disk.otherBytes = share * disk.size - held;
    if (host.daemon) void this.#holders.watch(host).evictor.check();
    return () => void Object.assign(disk, { size: ROOMY_DISK_BYTES, otherBytes: 0 });
  }

  /** An app writes until a write fails. */
  flood(host: Host): Cancel {
    const { disk, hostname } = host;
    const empty = this.fillTo(host, 0.8);
    let cancel: Cancel;
    const write = (): void => {
      const bytes = WRITE.share * disk.size;
      if (this.#holders.computeFree(disk) < bytes) {
        const backupShare = this.#holders.measure(disk) / disk.size;
        return void this.failedWrites.push({ at: this.#clock.now(), host: hostname, backupShare });
      }
      disk.otherBytes += bytes;
      cancel = this.#clock.after(WRITE.interval, write);
    };
    write();
    return () => {
      cancel();
      empty();
    };
  }
}
