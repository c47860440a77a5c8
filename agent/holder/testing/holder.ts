/** For tests: a holder with a real folder, on a disk whose size the test chooses. */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { BudgetedFolder } from '../budget.js';
import { toDiskBytes } from '../repositories.js';
import { HolderService } from '../service.js';

export class TestHolder {
  readonly folder: string;
  /** `other` is what all other data takes. */
  readonly disk: { size: number; other: number };
  listPrivateCopies: () => BudgetedFolder[] = () => [];
  shrinkPrivateCopies = (): Promise<void> => Promise.resolve();
  service: HolderService;

  constructor(t: TestContext, size: number) {
    const home = mkdtempSync(join(tmpdir(), 'holder-'));
    t.after(() => rmSync(home, { recursive: true }));
    this.folder = join(home, 'backups');
    this.disk = { size, other: 0 };
    this.service = this.restart();
  }

  restart(): HolderService {
    return (this.service = new HolderService({
      findFolder: () => Promise.resolve(this.folder),
      listPrivateCopies: () => this.listPrivateCopies(),
      shrinkPrivateCopies: () => this.shrinkPrivateCopies(),
      readSpace: () => {
        const copies = this.listPrivateCopies().reduce((sum, { bytes }) => sum + bytes, 0);
        return { size: this.disk.size, free: this.disk.size - this.disk.other - this.countBytes() - copies };
      },
    }));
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
