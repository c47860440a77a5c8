/** For tests: a holder with a real folder, on a disk whose size the test chooses. */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { SystemClock, type Clock } from '../../../lib/clock.js';
import type { DiskResource } from '../../../lib/disk.js';
import { silentLog } from '../../../lib/log.js';
import type { EvictableCopy } from '../evictor.js';
import { toDiskBytes } from '../repositories.js';
import { HolderService } from '../service.js';

export class TestHolder {
  readonly folder: string;
  /** `other` and `otherInodes` are what all other data takes. */
  readonly disk: { size: number; other: number; inodes: number; otherInodes: number };
  listPrivateCopies: () => EvictableCopy[] = () => [];
  onEviction = (): void => undefined;
  service: HolderService;
  readonly #clock: Clock;

  constructor(t: TestContext, size: number, clock: Clock = new SystemClock()) {
    const home = mkdtempSync(join(tmpdir(), 'holder-'));
    t.after(() => {
      this.service.close();
      rmSync(home, { recursive: true });
    });
    this.#clock = clock;
    this.folder = join(home, 'backups');
    this.disk = { size, other: 0, inodes: 1e6, otherInodes: 0 };
    this.service = this.#start();
  }

  restart(): void {
    this.service.close();
    this.service = this.#start();
  }

  #start(): HolderService {
    return new HolderService({
      ...{ clock: this.#clock, log: silentLog },
      findFolder: () => Promise.resolve(this.folder),
      listPrivateCopies: () => this.listPrivateCopies(),
      onEviction: () => this.onEviction(),
      readCapacity: () => {
        const { size, other, inodes, otherInodes } = this.disk;
        const sumCopies = (resource: DiskResource): number =>
          this.listPrivateCopies().reduce((sum, copy) => sum + copy[resource], 0);
        return {
          bytes: { size, free: size - other - this.countBytes() - sumCopies('bytes') },
          inodes: { size: inodes, free: inodes - otherInodes - this.listFiles().length - sumCopies('inodes') },
        };
      },
    });
  }

  /** Returns the paths of all files below the folder. */
  listFiles(): string[] {
    if (!statSync(this.folder, { throwIfNoEntry: false })) return [];
    const entries = readdirSync(this.folder, { recursive: true, withFileTypes: true });
    return entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  }
  countBytes(): number {
    const sizes = this.listFiles().map((path) => statSync(path, { throwIfNoEntry: false })?.size ?? 0);
    return sizes.reduce((sum, size) => sum + toDiskBytes(size), 0);
  }
}
